using System.Management.Automation;

namespace Kv.PowerShell.Errors;

/// <summary>Says how a script can continue after an error that ends it.</summary>
internal static class ScriptEnd
{
    public const string WithErrorAction = "To continue after this error, pass -ErrorAction or use try.";

    public const string WithTry = "To continue after this error, use try; -ErrorAction is not enough.";

    /// <summary>Adds the way out to the text that PowerShell shows. The exception's message stays.</summary>
    public static ErrorRecord Explain(ErrorRecord error, string wayOut)
    {
        var text = error.ToString().TrimEnd();
        var start = text.Contains("\n") ? $"{text}\n" : $"{text.TrimEnd('.')}. ";
        error.ErrorDetails = new(start + wayOut)
        {
            RecommendedAction = error.ErrorDetails?.RecommendedAction,
        };
        return error;
    }
}
