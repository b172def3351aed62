// The file that records the process of a running node. Stopping the node deletes it, so if it exists without its process, the
// node has crashed.

using System;
using System.IO;
using Newtonsoft.Json;

namespace Kv.PowerShell.Local;

// The identity distinguishes the process from a later one with the same pid.
internal sealed record NodeRecord(
    [property: JsonProperty("pid")] int Pid, [property: JsonProperty("identity")] string Identity)
{
    /// <summary>Reads the record at this path. Returns null if it does not exist or is not readable.</summary>
    public static NodeRecord? Read(string path)
    {
        try
        {
            return JsonConvert.DeserializeObject<NodeRecord>(File.ReadAllText(path));
        }
        catch (Exception exception) when (exception is IOException or JsonException)
        {
            return null;
        }
    }

    public void Write(string path) => AtomicFile.Write(path, JsonConvert.SerializeObject(this) + "\n");
}
