using System.Runtime.CompilerServices;
using System.Text;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>Turns the arguments of calls into keys and ranges.</summary>
internal static class Ranges
{
    /// <summary>Rejects unpaired surrogates that no key decodes to, since different strings would then be the same key.</summary>
    public static byte[] Encode(string text, [CallerArgumentExpression(nameof(text))] string? name = null)
    {
        var bytes = KvText.Encode(text ?? throw new ArgumentNullException(name));
        return !text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') || KvText.Decode(bytes) == text
            ? bytes
            : throw new EncoderFallbackException($"{name} contains an unpaired surrogate");
    }

    public static byte[] Key(string key, [CallerArgumentExpression(nameof(key))] string? name = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key, name);
        return Encode(key);
    }

    public static WatchCreateRequest ToWatch(this RangeRequest keys, long fromRevision = 0) =>
        new() { Key = keys.Key, RangeEnd = keys.RangeEnd, StartRevision = fromRevision };
}
