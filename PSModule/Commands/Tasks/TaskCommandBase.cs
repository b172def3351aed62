using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets for scheduled tasks.</summary>
public abstract class TaskCommandBase : KvConnectedCommandBase
{
    /// <exception cref="KvValueException">An argument is invalid.</exception>
    private protected static T Parse<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (FormatException problem)
        {
            throw KvValueException.InvalidArgument(Printable.Line(problem.Message));
        }
    }

    private protected TaskStore StoreOf(string name) => Parse(() => new TaskStore(Used.Client.Core, name));

    /// <summary>Reads the tasks with a name or pattern. A name needs only the permission for its own
    /// task.</summary>
    private protected List<TaskReport> Find(string name, TimeSpan grace, bool hasRuns)
    {
        var wildcard = name.IndexOfAny(['*', '?', '[']);
        if (wildcard < 0)
        {
            return [Send((_, call) => StoreOf(name).ReportAsync(grace, call))];
        }

        var keys = TaskKeys.StartingWith(name.Substring(0, wildcard));
        var pattern = new WildcardPattern(name, WildcardOptions.CultureInvariant);
        try
        {
            return Send((client, call) => TaskStore.ReportAsync(client.Core, keys, grace, hasRuns, call))
                .FindAll(task => pattern.IsMatch(task.Name));
        }
        catch (WildcardPatternException problem)
        {
            throw KvValueException.InvalidArgument(Printable.Line(problem.Message));
        }
    }
}
