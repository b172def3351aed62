// Converts a file with kvnode's variables, as New-KvCluster writes it, to the settings of a service.

using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.Node.Net;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal static class EnvironmentFile
{
    private static readonly Regex Variable = new(
        """^\s*(export\s+)?(ETCD|KV)_(?<name>[A-Z0-9_]+)=("(?<value>[^"]*)"|'(?<value>[^']*)'|(?<value>(?!["']).*?))(\s+#.*)?\s*$""", RegexOptions.CultureInvariant);

    public static bool Is(string path) =>
        File.Exists(path)
        && BoundedInput.ReadLines(path).FirstOrDefault(HasContent) is { } line
        && Regex.IsMatch(line, @"^\s*(export\s+)?\w+=");

    /// <exception cref="KvNodeException">A line is not a variable of kvnode.</exception>
    public static SettingsText Read(string path)
    {
        var settings = new SettingsText(string.Empty);
        var lines = BoundedInput.ReadLines(path).Select(static (line, i) => (line, i + 1));
        foreach (var (line, number) in lines.Where(static l => HasContent(l.line)))
        {
            settings = Variable.Match(line) is { Success: true } match
                ? settings.With(match.Groups["name"].Value.ToLowerInvariant().Replace('_', '-'), match.Groups["value"].Value)
                : throw new KvNodeException(KvErrorId.ServiceFailed, ErrorCategory.InvalidData, FormattableString.Invariant(
                    $"{path}({number}): expected ETCD_NAME=value or KV_NAME=value. Set other variables in the service itself."));
        }

        // The systemd unit cannot write to its working directory.
        return NodeProcess.IsWindows ? settings : settings.With("data-dir", settings["data-dir"] ?? ServiceFiles.LinuxDataDirectory);
    }

    private static bool HasContent(string line) => line.TrimStart() is { Length: > 0 } text && text[0] is not ('#' or ';');
}
