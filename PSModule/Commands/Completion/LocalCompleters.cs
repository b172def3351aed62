using System.Collections;
using System.Management.Automation;
using System.Management.Automation.Language;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of all completers. It quotes a name that contains special characters, and escapes
/// wildcards if the parameter supports them.</summary>
public abstract class CompleterBase : IArgumentCompleter
{
    private const string Plain = "-_./:+";

    /// <inheritdoc/>
    public IEnumerable<CompletionResult> CompleteArgument(
        string commandName,
        string parameterName,
        string wordToComplete,
        CommandAst commandAst,
        IDictionary fakeBoundParameters)
    {
        var start = wordToComplete.Trim('\'', '"');
        var isPattern = !fakeBoundParameters.Contains("Prefix") && TakesWildcards(commandName, parameterName);
        try
        {
            return [.. Candidates(start, fakeBoundParameters)
                .Where(one => one.Name.StartsWith(start, StringComparison.OrdinalIgnoreCase))
                .Select(one => Result(one.Name, isPattern, one.ToolTip ?? one.Name))];
        }
        catch (KvException)
        {
            return [];
        }
    }

    /// <summary>Returns the existing names; the result may be limited to those with this beginning.</summary>
    private protected abstract IEnumerable<Candidate> Candidates(string start, IDictionary bound);

    private static CompletionResult Result(string name, bool isPattern, string toolTip)
    {
        var shown = isPattern ? WildcardPattern.Escape(name) : name;
        var isPlain = shown.Length > 0 && shown[0] != '-'
            && shown.All(static c => char.IsLetterOrDigit(c) || Plain.IndexOf(c) >= 0);
        var written = isPlain ? shown : ArgumentText.ForPowerShell(shown);
        return new CompletionResult(written, name, CompletionResultType.ParameterValue, toolTip);
    }

    private static bool TakesWildcards(string command, string parameter)
    {
        var name = $"{typeof(CompleterBase).Namespace}.{command.Replace("-", string.Empty)}Command";
        var type = typeof(CompleterBase).Assembly.GetType(name, throwOnError: false, ignoreCase: true);
        return type?.GetProperty(parameter)?.IsDefined(typeof(SupportsWildcardsAttribute), true) == true;
    }
}

internal sealed record Candidate(string Name, string? ToolTip = null);

/// <summary>Completes the names of profiles and local clusters.</summary>
public sealed class KvClusterCompleter : CompleterBase
{
    private protected override IEnumerable<Candidate> Candidates(string start, IDictionary bound) =>
        from name in KvSession.Current is { } session ? KnownClusters.Names(session) : []
        select new Candidate(name);
}

/// <summary>Completes names of local nodes from the cluster files.</summary>
public sealed class KvNodeCompleter : CompleterBase
{
    private protected override IEnumerable<Candidate> Candidates(string start, IDictionary bound) =>
        from cluster in KvSession.Current is { } session ? ClusterStore.Clusters(session, null) : []
        from node in cluster.Nodes()
        select new Candidate(node.Name, $"{node.State} {node.ClientUrl}");
}

/// <summary>Completes the names of this machine's time zones.</summary>
public sealed class KvTimeZoneCompleter : CompleterBase
{
    private protected override IEnumerable<Candidate> Candidates(string start, IDictionary bound) =>
        TimeZoneInfo.GetSystemTimeZones().Select(static zone => new Candidate(zone.Id));
}
