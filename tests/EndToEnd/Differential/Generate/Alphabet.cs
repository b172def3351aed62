// A small set of keys, so that requests affect the keys of others: they are overwritten, deleted, created again, and part of
// ranges. It includes the bytes that are error-prone in orders and prefixes (0x00, 0xff).
using Google.Protobuf;

namespace Differential.Generate;

/// <summary>Draws keys, range ends, values and revisions.</summary>
internal sealed class Alphabet(SplitMix random)
{
    /// <summary>One zero byte; as a range end it means that the range has no end.</summary>
    public static readonly ByteString Zero = Bytes(0);

    private static readonly ByteString[] Keys =
    [
        Text("a"), Text("ab"), Text("b"), Text("c"), Bytes((byte)'a', 0), Bytes((byte)'a', 0xff), Bytes((byte)'b', 0xff, 0xff),
        Text("d/1"), Text("d/2"), Text("d/3"), Bytes((byte)'d', (byte)'/', 0xff), Text("e/1"), Text("e/2"),
        Zero, Bytes(0, 0), Bytes(0xff), Bytes(0xff, 0xff), Bytes(0xff, 0), Text("é"), Text("long-key-long-key-long-key"),
    ];

    private static readonly string[] Prefixes = ["d/", "e/", "a", "d"];

    /// <summary>Draws a key; rarely the empty one, which is invalid.</summary>
    public ByteString Key() => random.Below(60) == 0 ? ByteString.Empty : ValidKey();

    public ByteString ValidKey() => random.Pick<ByteString>(Keys);

    /// <summary>Draws a key that sorts before all of <see cref="HighKey"/>.</summary>
    public ByteString LowKey() => Keys[random.Below(3)];

    /// <summary>Draws a key that sorts after all of <see cref="LowKey"/>.</summary>
    public ByteString HighKey() => Keys[7 + random.Below(6)];

    /// <summary>Draws a single key, a prefix, all keys from one on, or any range, which may even end before it begins.</summary>
    public (ByteString Key, ByteString End) Range()
    {
        switch (random.Below(20))
        {
            case < 8:
                return (Key(), ByteString.Empty);
            case < 12:
                var prefix = random.Pick<string>(Prefixes);
                return (Text(prefix), Text(prefix[..^1] + (char)(prefix[^1] + 1)));
            case < 15:
                return (Key(), Zero);
            case 15:
                return (Zero, Zero);
            case 16:
                var key = ValidKey();
                return (key, ByteString.CopyFrom([.. key.Span, 0]));
            default:
                return (Key(), ValidKey());
        }
    }

    /// <summary>Draws a value: mostly short, sometimes empty, rarely as large as a request may be.</summary>
    public ByteString Value() => random.Below(150) switch
    {
        0 => Filled(20_000 + random.Below(40_000)),
        < 5 => Filled(500 + random.Below(1500)),
        < 15 => ByteString.Empty,
        < 20 => Bytes(0xff, 0, (byte)random.Below(256)),
        _ => Text($"v{random.Below(30)}"),
    };

    /// <summary>Draws a lease to attach: usually none, otherwise one of a few, which may not exist.</summary>
    public long Lease() => random.Chance(75) ? 0 : random.Below(30) == 0 ? -1 : LeaseId();

    /// <summary>Draws one of a few ids of long-lived leases.</summary>
    public long LeaseId() => 1 + random.Below(6);

    /// <summary>Draws a revision to read: the newest, an older one, one near the compacted one, a future one, or an invalid
    /// one.</summary>
    public long Revision() => random.Below(40) switch
    {
        < 18 => 0,
        < 28 => Model.Symbols.Current(-random.Small(6)),
        < 31 => Model.Symbols.Current(-random.Below(60)),
        < 36 => Model.Symbols.Compacted(random.Below(4) - 1),
        36 => Model.Symbols.Current(1 + random.Small(3)),
        37 => -1 - random.Small(3),
        38 => 1 + random.Small(3),
        _ => random.Pick(long.MaxValue, long.MinValue, int.MaxValue),
    };

    /// <summary>Draws the bound of a revision filter, usually an existing revision.</summary>
    public long Bound() => random.Below(12) == 0 ? random.Pick(-1L, long.MaxValue) : Model.Symbols.Current(-random.Below(25));

    /// <summary>Returns a value of this length.</summary>
    public ByteString Filled(int length)
    {
        var bytes = new byte[length];
        Array.Fill(bytes, (byte)('A' + random.Below(26)));
        return ByteString.CopyFrom(bytes);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private static ByteString Bytes(params byte[] bytes) => ByteString.CopyFrom(bytes);
}
