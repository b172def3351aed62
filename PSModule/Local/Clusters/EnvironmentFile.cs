// Converts a file with kvnode's variables, as New-KvCluster writes it, to the settings of a service.

using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Common.Net;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal static class EnvironmentFile
{
    private static readonly Regex Variable = new("^(ETCD|KV)_(?<name>[A-Z0-9_]+)$");

    public static bool Is(string path) =>
        File.Exists(path)
        && BoundedInput.ReadLines(path).FirstOrDefault(HasContent) is { } line
        && Regex.IsMatch(line, @"^\s*(export\s+)?\w+=");

    /// <exception cref="KvNodeException">A line is not a variable of kvnode.</exception>
    public static SettingsText Read(string path)
    {
        var settings = new SettingsText(string.Empty);
        var text = TextFile.TryDecode(BoundedInput.ReadBytes(path))
            ?? throw Invalid($"{path} is not valid UTF-8.");
        try
        {
            // A service would keep a misread path or password.
            FormatLibrary.Read(KvFileFormat.Env, text, Add, doubt => throw Invalid($"{path}, {doubt}."));
        }
        catch (InvalidDataException problem)
        {
            throw Invalid($"{path}, {problem.Message}.");
        }

        // The systemd unit cannot write to its working directory.
        return NodeProcess.IsWindows ? settings : settings.With("data-dir", settings["data-dir"] ?? ServiceFiles.LinuxDataDirectory);

        void Add(string[] names, EntryKind kind, byte[]? value, int line)
        {
            var name = Variable.Match(names[0]).Groups["name"];
            var key = name.Value.ToLowerInvariant().Replace('_', '-');
            settings = name.Success
                ? settings.With(key, Encoding.UTF8.GetString(value!))
                : throw Invalid($"{path}({line}): expected ETCD_NAME=value or KV_NAME=value. "
                    + "Set other variables in the service itself.");
        }
    }

    private static KvNodeException Invalid(string message) =>
        new(KvErrorId.ServiceFailed, ErrorCategory.InvalidData, message);

    private static bool HasContent(string line) => line.TrimStart() is { Length: > 0 } text && text[0] is not ('#' or ';');
}
