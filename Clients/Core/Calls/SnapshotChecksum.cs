using System.Security.Cryptography;
using System.Text;

namespace Kv.Client.Core.Calls;

/// <summary>A snapshot ends with the SHA-256 hash of all previous bytes, which detects a truncated or damaged
/// file.</summary>
internal static class SnapshotChecksum
{
    public const int Size = 32;

    private const int PartBytes = 64 << 10;

    public static bool Matches(Stream file)
    {
        var length = file.Length - Size;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var reader = new BinaryReader(file, Encoding.UTF8, leaveOpen: true);
        for (file.Position = 0; file.Position < length;)
        {
            hash.AppendData(reader.ReadBytes((int)Math.Min(length - file.Position, PartBytes)));
        }

        return hash.GetHashAndReset().SequenceEqual(reader.ReadBytes(Size));
    }
}
