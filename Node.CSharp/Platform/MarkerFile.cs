using System.Text;

namespace Kv.Node.Platform;

/// <summary>A file that is empty or has a short text. Every change is durable on return.</summary>
internal sealed class MarkerFile(IDisk disk, string path)
{
    private const int BytesMax = 16 << 10;

    public string Path => path;

    public bool Exists => disk.Exists(path);

    public void Create()
    {
        disk.Create(path).Dispose();
        Sync();
    }

    /// <summary>Returns the text; null if there is no file.</summary>
    public string? Read()
    {
        if (!Exists)
        {
            return null;
        }

        using var file = disk.OpenRead(path);
        var bytes = new byte[BytesMax];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0));
    }

    public void Write(string text) => disk.Replace(path, path + ".tmp", Encoding.UTF8.GetBytes(text));

    public void Remove()
    {
        if (Exists)
        {
            disk.Delete(path);
            Sync();
        }
    }

    /// <summary>Makes a change durable that an earlier process may not have finished.</summary>
    public void Sync() => disk.SyncDirectory(System.IO.Path.GetDirectoryName(path)!);
}
