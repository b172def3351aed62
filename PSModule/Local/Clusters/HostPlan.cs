// Writes an environment file and start scripts for each host of a cluster. The user copies them to the hosts.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal sealed class HostPlan(
    string folder, string clusterName, int clientPort, int peerPort, string? dataDirectory, string? discovery, string? backupTo)
{
    public IEnumerable<KvNodePlan> Write(IReadOnlyList<string> hosts)
    {
        Directory.CreateDirectory(folder);
        var token = LocalCluster.NewToken(clusterName);
        var members = string.Join(",", hosts.Select(h => $"{h}={Url(h, peerPort)}"));
        return [.. hosts.Select(host => WriteHost(host, members, token))];
    }

    private KvNodePlan WriteHost(string host, string members, string token)
    {
        var directory = dataDirectory ?? $"/var/lib/kv/{clusterName}";
        var settings = new NodeSettings(host, directory, Url(host, clientPort), Url(host, peerPort))
        {
            ListenUrls = (Url("0.0.0.0", clientPort), Url("0.0.0.0", peerPort)),
            InitialCluster = members,
            Token = token,
            Discovery = discovery,
            BackupTo = backupTo,
            HasAuditLog = true,
            Retention = NodeSettings.NewRetention,
        };
        var stem = Path.Combine(folder, string.Concat(host.Select(static c => char.IsLetterOrDigit(c) || c is '.' or '-' ? c : '_')));
        var plan = new KvNodePlan(host, host)
        {
            ClientUrl = settings.ClientUrl,
            PeerUrl = settings.PeerUrl,
            DataDirectory = settings.DataDirectory,
            Arguments = settings.Flags().ToArguments(),
            ConfigurationPath = stem + ".env",
            EnvironmentFile = stem + ".env",
            ShellScript = stem + ".sh",
            PowerShellScript = stem + ".ps1",
        };
        File.WriteAllText(plan.EnvironmentFile, string.Join("\n", settings.Flags().ToVariables()) + "\n");
        File.WriteAllText(plan.ShellScript, Shell(plan));

        // Without a byte order mark, Windows PowerShell reads a script in the ANSI code page.
        File.WriteAllText(plan.PowerShellScript, PowerShell(plan), Encoding.UTF8);
        if (!NodeProcess.IsWindows && UnixNative.ChangeMode(plan.ShellScript, UnixNative.ExecutableMode) != 0)
        {
            throw new IOException($"'{plan.ShellScript}' could not be made executable.");
        }

        return plan;
    }

    private static string Shell(KvNodePlan plan) =>
        $"#!/bin/sh\n# Starts node {plan.Name}. If the program is not in the PATH, set KVNODE to its path.\n"
        + "exec \"${KVNODE:-kvnode}\"" + Lines(plan, " \\\n  ", ArgumentText.ForShell) + " \\\n  \"$@\"\n";

    private static string PowerShell(KvNodePlan plan) =>
        $"# Starts node {plan.Name}. If the program is not in the PATH, set KVNODE to its path.\n"
        + "$program = if ($env:KVNODE) { $env:KVNODE } else { 'kvnode' }\n"
        + "& $program" + Lines(plan, " `\n  ", ArgumentText.ForPowerShell) + " `\n  @args\n"
        + "exit $LASTEXITCODE\n";

    private static string Lines(KvNodePlan plan, string separator, Func<string, string> quote) => string.Concat(
        plan.Arguments.Select((word, i) => i % 2 == 0 ? separator + word : " " + quote(word)));

    private static string Url(string host, int port)
    {
        var isV6 = host.Contains(":") && !host.StartsWith("[", StringComparison.Ordinal);
        return FormattableString.Invariant($"http://{(isV6 ? $"[{host}]" : host)}:{port}");
    }
}
