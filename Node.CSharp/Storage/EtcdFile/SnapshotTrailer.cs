using System.Security.Cryptography;
using Kv.Node.Platform;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>The SHA-256 checksum at the end of a snapshot, which is verified with etcd's rules and messages.</summary>
internal static class SnapshotTrailer
{
    private const int ReadBytes = 1 << 20;

    /// <summary>Returns the pieces of a file, and then their checksum.</summary>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> AppendAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await foreach (var piece in pieces)
        {
            hash.AppendData(piece.Span);
            yield return piece;
        }

        yield return hash.GetHashAndReset();
    }

    /// <summary>Verifies the checksum, which must be present.</summary>
    /// <exception cref="DamagedEtcdFileException">The checksum is missing or does not match.</exception>
    public static void Check(IDisk disk, string path)
    {
        using var file = disk.OpenRead(path);
        if (!EtcdFileFormat.HasTrailer(file.Length))
        {
            throw new DamagedEtcdFileException(
                path,
                file.Length,
                "snapshot missing hash but --skip-hash-check=false (a copy of a data directory's file has none)");
        }

        Compare(file, path);
    }

    /// <summary>Verifies the checksum if there is one.</summary>
    /// <exception cref="DamagedEtcdFileException">The checksum does not match.</exception>
    public static void CheckIfAny(IDisk disk, string path)
    {
        using var file = disk.OpenRead(path);
        if (EtcdFileFormat.HasTrailer(file.Length))
        {
            Compare(file, path);
        }
    }

    private static void Compare(IDiskFile file, string path)
    {
        var end = file.Length - EtcdFileFormat.TrailerBytes;
        var expected = new byte[EtcdFileFormat.TrailerBytes];
        Require(file.Read(expected, end) == expected.Length, path, end);
        var actual = HashUpTo(file, end);
        if (!actual.AsSpan().SequenceEqual(expected))
        {
            throw new DamagedEtcdFileException(
                path, end, $"expected sha256 {Convert.ToHexStringLower(expected)}, got {Convert.ToHexStringLower(actual)}");
        }
    }

    private static byte[] HashUpTo(IDiskFile file, long end)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[ReadBytes];
        for (long offset = 0; offset < end;)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(ReadBytes, end - offset));
            Require(file.Read(part, offset) == part.Length, file.Path, offset);
            hash.AppendData(part);
            offset += part.Length;
        }

        return hash.GetHashAndReset();
    }

    private static void Require(bool isRead, string path, long offset)
    {
        if (!isRead)
        {
            throw new DamagedEtcdFileException(path, offset, "the file was truncated while being read");
        }
    }
}
