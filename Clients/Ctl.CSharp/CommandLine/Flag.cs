using System.CommandLine;
using Kv.Common.Options;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>A flag. <see cref="FlagRules"/> decides whether it can be repeated or empty.</summary>
internal abstract class Flag : Option<string>
{
    protected Flag(string name, string help, string defaultText, string? letter)
        : base("--" + name, letter is null ? [] : ["-" + letter])
    {
        Description = help;
        Arity = ArgumentArity.OneOrMore;
        CustomParser = result => result.Tokens[^1].Value;
        DefaultText = defaultText;
    }

    /// <summary>The default value in the help text; empty for none.</summary>
    public string DefaultText { get; }

    /// <summary>Whether the flag can be given without a value.</summary>
    public bool IsSwitch => this is Flag<bool>;

    /// <summary>Whether the values of a repeated flag form one list.</summary>
    public bool IsList { get; private init; }

    /// <summary>Whether an empty value, which comes from an unset variable, would act like no flag.</summary>
    public bool NeedsText { get; private init; }

    public static Flag<bool> Switch(string name, string help, bool value = false, string? letter = null) =>
        new(name, help, value, ParseBoolean, value ? "true" : "false", letter);

    public static Flag<string> Text(string name, string help, string value = "", string? letter = null) =>
        new(name, help, value, text => text, value, letter);

    public static Flag<string> NonEmptyText(string name, string help, string value = "") =>
        new(name, help, value, text => text, value, null) { NeedsText = true };

    /// <summary>Creates a flag with comma-separated values, which can be repeated.</summary>
    public static Flag<string> List(string name, string help, string value = "") =>
        new(name, help, value, text => text, value, null)
        {
            IsList = true,
            CustomParser = result => string.Join(',', result.Tokens.Select(token => token.Value)),
        };

    /// <summary>Creates a flag that can be repeated, and whose values may contain commas.
    /// <see cref="GetAll"/> returns them.</summary>
    public static Flag<string> Repeated(string name, string help) =>
        new(name, help, "", text => text, "", null) { IsList = true };

    public static Flag<long> Number(string name, string help, long value = 0) =>
        new(name, help, value, GoText.ParseInteger, $"{value}", null);

    public static Flag<TimeSpan> Duration(string name, string help, TimeSpan value) =>
        new(name, help, value, text => Durations.Clamp(GoDuration.Parse(text)), GoDuration.Show(value), null);

    /// <summary>Returns whether the flag is on the command line.</summary>
    public bool IsGiven(ParseResult parsed) => parsed.GetResult(this) is { Implicit: false };

    /// <summary>Returns the values on the command line, in their order.</summary>
    public string[] GetAll(ParseResult parsed) =>
        [.. parsed.GetResult(this)?.Tokens.Select(token => token.Value) ?? []];

    private static bool ParseBoolean(string text) => text switch
    {
        "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        _ => throw new FormatException($"strconv.ParseBool: parsing {GoText.Quote(text)}: invalid syntax"),
    };
}

internal sealed class Flag<T>(string name, string help, T value, Func<string, T> parse, string defaultText, string? letter)
    : Flag(name, help, defaultText, letter)
{
    /// <summary>Returns the value on the command line, or the default.</summary>
    /// <exception cref="CtlException">The value is invalid.</exception>
    public T Get(ParseResult parsed) => IsGiven(parsed)
        ? Parse(parsed.GetValue(this)!, $"\"{string.Join(", ", Aliases.Append(Name))}\" flag")
        : value;

    /// <param name="source">The flag or variable, for errors.</param>
    /// <exception cref="CtlException">The value is invalid.</exception>
    public T Parse(string text, string source) => CtlException.Parse(
        () => parse(text),
        why => $"invalid argument {GoText.Quote(text)} for {source}: {why}",
        ExitCode.Error);
}
