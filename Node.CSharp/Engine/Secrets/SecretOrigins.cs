using System.Security.Cryptography;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Secrets;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Secrets;

/// <summary>Finds the facts of new versions. Whoever knows the current value of a key also knows a version
/// that repeats it, as after a second import of the same file.</summary>
/// <param name="now">Milliseconds since 1970.</param>
internal sealed class SecretOrigins(StoreState state, SecretCipher cipher, long now)
{
    private static readonly SecretReader Anyone = new(user: "", principal: "");

    public SecretFacts FactsOf(ReadOnlyMemory<byte> key, SecretContent content, SecretReader author)
    {
        var row = state.Get(key, 0);
        if (state.Secrets.Find(SecretReference.IdIn(row)) is { } current && Repeats(current, content))
        {
            return current.Facts.Repeat(author, content.RotateBy);
        }

        var facts = SecretFacts.OfNew(author, now, content.RotateBy);
        return row is not null && MayBePlainCopy(row, content) ? facts.With(Anyone) : facts;
    }

    /// <summary>A large value is not read from its file.</summary>
    private static bool MayBePlainCopy(Row row, SecretContent content) =>
        row.ValueLength == content.Value.Length
        && (!row.TryGetValue(out var value) || value.Span.SequenceEqual(content.Value.Span));

    private bool Repeats(SecretVersion current, SecretContent content)
    {
        try
        {
            var text = cipher.Decrypt(current).Value;
            return CryptographicOperations.FixedTimeEquals(text.Span, content.Value.Span);
        }
        catch (EtcdException)
        {
            // Writing a secret again is the way to repair one that is lost or damaged.
            return false;
        }
    }
}
