// The rules that cmdlets check themselves. A mandatory parameter also needs AllowNull, AllowEmptyString and
// AllowEmptyCollection, or PowerShell refuses an empty argument before the cmdlet runs.

using System.Collections;
using System.Globalization;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Refuses null, also in a list.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class NotUnsetAttribute : Attribute, IArgumentRule
{
    public string? FindProblem(object? argument) =>
        argument is null || (argument is IList items && items.Contains(null)) ? ArgumentRules.Empty : null;
}

/// <summary>Refuses null, empty text, an empty list, and a list with such items.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class NotEmptyAttribute : Attribute, IArgumentRule
{
    public string? FindProblem(object? argument) => IsEmpty(argument) ? ArgumentRules.Empty : null;

    private static bool IsEmpty(object? argument) => argument switch
    {
        null or "" => true,
        Enum choice => !Enum.IsDefined(choice.GetType(), choice),
        IList items => items.Count == 0 || items.Cast<object?>().Any(IsEmpty),
        _ => false,
    };
}

/// <summary>Refuses an integer outside a range, and an empty argument.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class WithinAttribute(long minimum, long maximum)
    : ArgumentTransformationAttribute, IArgumentRule
{
    public long Minimum => minimum;

    public long Maximum => maximum;

    /// <summary>PowerShell cannot pass null as a number, and would pass empty text as 0.</summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) is null or "" ? int.MinValue : inputData;

    public string? FindProblem(object? argument)
    {
        if (argument is int.MinValue or (long)int.MinValue)
        {
            return ArgumentRules.Empty;
        }

        if (argument is not (int or long))
        {
            return null;
        }

        var number = Convert.ToInt64(argument, CultureInfo.InvariantCulture);
        if (number >= Minimum && number <= Maximum)
        {
            return null;
        }

        return Maximum >= int.MaxValue && number < Minimum
            ? FormattableString.Invariant($"must be at least {Minimum}")
            : FormattableString.Invariant($"must be between {Minimum} and {Maximum}");
    }
}

/// <summary>Accepts times above 0 and up to 9,000,000,000 seconds, like etcd.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class TimeToLiveAttribute : Attribute, IArgumentRule
{
    private const double SecondsMax = 9_000_000_000;

    public static bool IsValid(TimeSpan time) => time > TimeSpan.Zero && time.TotalSeconds <= SecondsMax;

    public string? FindProblem(object? argument) => argument is TimeSpan time && !IsValid(time)
        ? "must be more than 0 and at most 9,000,000,000 seconds"
        : null;
}

/// <summary>Accepts a name that can be a part of a file's name.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class PlainNameAttribute : Attribute, IArgumentRule
{
    public string? FindProblem(object? argument) => argument switch
    {
        null or "" => ArgumentRules.Empty,
        string name when !Regex.IsMatch(name, @"^[A-Za-z0-9][A-Za-z0-9._-]*\z") =>
            "must begin with a letter or a digit, and may also have dots, underscores and hyphens",
        IList names => names.Cast<object?>().Select(FindProblem).FirstOrDefault(found => found is not null),
        _ => null,
    };
}

/// <summary>Refuses a comment that the cluster cannot store.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class CommentTextAttribute : Attribute, IArgumentRule
{
    private const int LengthMax = 1000;

    public string? FindProblem(object? argument) =>
        argument is string { Length: > LengthMax } ? $"may have at most {LengthMax} characters" : null;
}
