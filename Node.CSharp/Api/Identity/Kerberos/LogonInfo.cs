using System.Buffers.Binary;
using System.Text;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Reads the account's name and groups from the data that Active Directory adds to a ticket: the
/// structure KERB_VALIDATION_INFO of [MS-PAC], section 2.5. The caller has had its signature
/// verified.</summary>
/// <remarks>The encoding is NDR: first come all fields of the structure, and then the target of each pointer
/// that is not null, in the order of the pointers.</remarks>
internal sealed class LogonInfo
{
    /// <summary>The two headers of the encoding, and the pointer to the structure.</summary>
    private const int HeaderBytes = 20;

    private const int TimeBytes = 8;
    private const uint Enabled = 0x04;
    private const uint DenyOnly = 0x10;

    private readonly byte[] _data;
    private int _position = HeaderBytes;

    private LogonInfo(byte[] data) => _data = data;

    /// <summary>Returns the logon name without the realm, and the SIDs of the groups.</summary>
    /// <exception cref="InvalidDataException">The data is malformed.</exception>
    public static (string Name, HashSet<string> Groups) Read(byte[] data) => new LogonInfo(data).Read();

    /// <summary>Formats a binary SID of [MS-DTYP], section 2.4.2.2.</summary>
    public static string FormatSid(ReadOnlySpan<byte> sid)
    {
        var authority = BinaryPrimitives.ReadUInt64BigEndian(sid) & 0xFFFF_FFFF_FFFF;
        var text = $"S-{sid[0]}-{authority}";
        for (var part = 0; part < sid[1]; part++)
        {
            text += $"-{BinaryPrimitives.ReadUInt32LittleEndian(sid[(8 + (4 * part))..])}";
        }

        return text;
    }

    private static bool Counts(uint attributes) => (attributes & (Enabled | DenyOnly)) == Enabled;

    private (string Name, HashSet<string> Groups) Read()
    {
        Take(6 * TimeBytes);
        var hasName = CountTexts(1) == 1;
        // The full name, and four paths.
        var accountTexts = CountTexts(5);
        // Two counters and the account's own id.
        Take(8);
        var primaryGroup = Number();
        var hasGroups = HasArray();
        // Flags and a session key.
        Take(20);
        var domainNames = CountTexts(2);
        var hasDomain = HasPointer();
        // Reserved fields, flags, and statistics of logons.
        Take(40);
        var hasExtraSids = HasArray();
        var hasResourceDomain = HasPointer();
        var hasResourceGroups = HasArray();

        var name = hasName ? ReadText() : throw new InvalidDataException("the account has no name");
        SkipTexts(accountTexts);
        List<uint> ids = hasGroups ? [primaryGroup, .. ReadIds()] : [primaryGroup];
        SkipTexts(domainNames);
        var groups = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        if (hasDomain)
        {
            AddGroups(ReadSid(), ids);
        }

        if (hasExtraSids)
        {
            groups.UnionWith(ReadExtraSids());
        }

        // Domain controllers put domain local groups here, to save space.
        if (hasResourceDomain && hasResourceGroups)
        {
            AddGroups(ReadSid(), ReadIds());
        }

        return (name, groups);

        void AddGroups(string domain, List<uint> ids) => groups.UnionWith(ids.Select(id => $"{domain}-{id}"));
    }

    private List<uint> ReadIds()
    {
        var ids = new List<uint>();
        for (var left = Number(); left > 0; left--)
        {
            var id = Number();
            if (Counts(Number()))
            {
                ids.Add(id);
            }
        }

        return ids;
    }

    private List<string> ReadExtraSids()
    {
        var counted = new List<bool>();
        for (var left = Number(); left > 0; left--)
        {
            var (hasSid, attributes) = (HasPointer(), Number());
            if (hasSid)
            {
                counted.Add(Counts(attributes));
            }
        }

        var sids = new List<string>();
        foreach (var counts in counted)
        {
            var sid = ReadSid();
            if (counts)
            {
                sids.Add(sid);
            }
        }

        return sids;
    }

    private string ReadSid()
    {
        var parts = Number();
        var sid = Take(8 + (4L * parts));
        return sid[1] == parts ? FormatSid(sid) : throw new InvalidDataException("a SID is malformed");
    }

    /// <summary>Returns how many of the following strings have a target.</summary>
    private int CountTexts(int fields)
    {
        var count = 0;
        for (var field = 0; field < fields; field++)
        {
            // The length and the capacity.
            Take(4);
            count += HasPointer() ? 1 : 0;
        }

        return count;
    }

    private void SkipTexts(int count)
    {
        for (; count > 0; count--)
        {
            ReadText();
        }
    }

    private string ReadText()
    {
        // The capacity and an offset. The characters are padded to a multiple of four bytes.
        Take(8);
        var length = Number();
        return Encoding.Unicode.GetString(Take((length + 1L) / 2 * 4)[..(2 * (int)length)]);
    }

    /// <summary>Skips the length of an array, which its target repeats.</summary>
    private bool HasArray()
    {
        Take(4);
        return HasPointer();
    }

    private bool HasPointer() => Number() != 0;

    private uint Number() => BinaryPrimitives.ReadUInt32LittleEndian(Take(4));

    private ReadOnlySpan<byte> Take(long count)
    {
        if (count > _data.Length - _position)
        {
            throw new InvalidDataException("the data ends too early");
        }

        _position += (int)count;
        return _data.AsSpan(_position - (int)count, (int)count);
    }
}
