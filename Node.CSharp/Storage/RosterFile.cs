using System.Text;
using Kv.Core;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Storage;

/// <summary>Stores a member's <see cref="Roster"/> as one line with a checksum.</summary>
internal sealed class RosterFile(IDisk disk, NodeOptions options)
{
    /// <summary>More than a full roster needs.</summary>
    private const int BytesMax = 4096;

    private readonly string _path = DataDirectory.Roster(options);

    /// <returns>An empty roster if there is no file, as in the directories of older releases.</returns>
    /// <exception cref="DamagedRosterException">The checksum does not match.</exception>
    public Roster Read()
    {
        if (!disk.Exists(_path))
        {
            return Roster.Empty;
        }

        // The previous process may have ended between the rename and the sync.
        SyncName();
        using var file = disk.OpenRead(_path);
        Span<byte> bytes = stackalloc byte[BytesMax];
        bytes = bytes[..file.Read(bytes, 0)];
        return Roster.Parse(Encoding.ASCII.GetString(bytes).Split(' ')[0]) is { } roster && bytes.SequenceEqual(Encode(roster))
            ? roster
            : throw new DamagedRosterException(_path);
    }

    /// <summary>Replaces the file atomically and durably.</summary>
    public void Write(Roster roster) => disk.Replace(_path, _path + ".new", Encode(roster));

    public void Delete()
    {
        if (disk.Exists(_path))
        {
            disk.Delete(_path);
            SyncName();
        }
    }

    private static byte[] Encode(Roster roster) =>
        Encoding.ASCII.GetBytes($"{roster.Text} {Crc32C.Append(0, Encoding.ASCII.GetBytes(roster.Text)):x8}\n");

    private void SyncName() => disk.SyncDirectory(Path.GetDirectoryName(_path)!);
}

internal sealed class DamagedRosterException(string path) : StorageException(
    $"{path} is damaged: remove this member from the cluster and add it again; if it is the only member, delete the file");
