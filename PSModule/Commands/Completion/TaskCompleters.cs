using System.Collections;
using System.Management.Automation;
using System.Management.Automation.Language;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Commands;

/// <summary>Completes the names of scheduled tasks.</summary>
public sealed class KvTaskCompleter : NameCompleterBase
{
    private const int KeysMax = 200;

    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call)
    {
        var request = KeysStartingWith(TaskKeys.Root + start, KeysMax);
        var response = await client.RangeAsync(request, call).ConfigureAwait(false);
        return [.. response.Kvs.Select(row => TaskKeys.NameOf(row.Key)).OfType<string>().Distinct()];
    }
}

/// <summary>Completes the names of this machine's time zones.</summary>
public sealed class KvTimeZoneCompleter : IArgumentCompleter
{
    /// <inheritdoc/>
    public IEnumerable<CompletionResult> CompleteArgument(
        string commandName, string parameterName, string wordToComplete, CommandAst commandAst,
        IDictionary fakeBoundParameters) =>
        from zone in TimeZoneInfo.GetSystemTimeZones()
        where zone.Id.StartsWith(CompletionText.Unquote(wordToComplete), StringComparison.OrdinalIgnoreCase)
        select CompletionText.Result(zone.Id, false, zone.Id);
}
