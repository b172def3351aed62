// Tells arguments that the user has typed from those that come from the pipeline.

using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

public abstract partial class KvConnectedCommandBase
{
    private HashSet<string> _typed = [];

    private void NoteTypedParameters() =>
        _typed = [.. MyInvocation.BoundParameters.Where(p => !IsComputed(p)).Select(static p => p.Key)];

    /// <summary>True if the parameter has one value for the whole command, which is therefore already
    /// available in BeginCommand.</summary>
    private protected bool IsTyped(string parameter) => _typed.Contains(parameter);

    /// <summary>True if the parameter's value comes from the pipeline, directly or through a script block.
    /// Piped names are data, which may contain any character, so they are exact, except as in
    /// <see cref="IsPipedPattern"/>.</summary>
    private protected bool IsPiped(string parameter) =>
        !IsTyped(parameter)
        && MyInvocation.BoundParameters.TryGetValue(parameter, out var value)
        && value is not null;

    /// <summary>True for a script block that computes the parameter from each pipeline item. Until the first
    /// item, PowerShell lists such a parameter as bound, with a placeholder of another type.</summary>
    private bool IsComputed(KeyValuePair<string, object> bound) =>
        MyInvocation.ExpectingInput
        && bound.Value is not (null or PSObject)
        && GetType().GetProperty(bound.Key)?.PropertyType.IsInstanceOfType(bound.Value) == false;

    /// <summary>The current pipeline item if it is a string.</summary>
    private protected string? PipedText => PipedItem as string;

    /// <summary>For cmdlets that only read: true if the name is a piped string with *, and nothing has
    /// exactly this name.</summary>
    private protected bool IsPipedPattern(string name, Func<bool> exists) =>
        name.Contains("*") && PipedText == name && !exists();

    /// <summary>Replaces a piped key by a pattern if <see cref="IsPipedPattern"/> holds at a
    /// revision.</summary>
    private protected KeyRange ExpandPiped(KeyRange range, long revision = 0, bool isSerializable = false)
    {
        if (!range.IsSingle)
        {
            return range;
        }

        var name = KvText.Decode(range.Start);
        return IsPipedPattern(name, Exists) ? KeyRange.Pattern(name) : range;

        bool Exists()
        {
            var count = new RangeRequest
            {
                Key = range.Start,
                Revision = revision,
                Serializable = isSerializable,
                CountOnly = true,
            };
            return Send((client, call) => client.RangeAsync(count, call)).Count > 0;
        }
    }
}
