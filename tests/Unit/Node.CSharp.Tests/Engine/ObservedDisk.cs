using Kv.Common.Platform;
using Kv.Node.Platform;

namespace Kv.Node.Tests.Engine;

/// <summary>The real disk, which calls a test before it creates a temporary file.</summary>
internal sealed class ObservedDisk(Action<string> beforeTemporary) : IDisk
{
    private readonly PhysicalDisk _disk = new();

    public IDiskFile CreateTemporary(string path)
    {
        beforeTemporary(path);
        return _disk.CreateTemporary(path);
    }

    public IDiskFile Create(string path) => _disk.Create(path);

    public IDiskFile Open(string path) => _disk.Open(path);

    public IDiskFile OpenRead(string path) => _disk.OpenRead(path);

    public void CreateDirectory(string path) => _disk.CreateDirectory(path);

    public bool Exists(string path) => _disk.Exists(path);

    public IReadOnlyList<string> List(string directory) => _disk.List(directory);

    public void Rename(string from, string to) => _disk.Rename(from, to);

    public void Delete(string path) => _disk.Delete(path);

    public void SyncDirectory(string directory) => _disk.SyncDirectory(directory);

    public DiskSpace SpaceOf(string directory) => _disk.SpaceOf(directory);

    public IDisposable LockDirectory(string directory) => _disk.LockDirectory(directory);
}
