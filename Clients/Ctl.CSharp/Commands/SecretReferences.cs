using Google.Protobuf;

namespace Kv.Ctl.Commands;

internal static class SecretReferences
{
    /// <summary>Copies only a value that begins like a reference, because values can be large.</summary>
    public static bool Contains(ByteString value) =>
        value.Span.StartsWith(SecretValues.Prefix) && SecretValues.IsReference(value.ToByteArray());
}
