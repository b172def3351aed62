// The different ways to write a request in JSON, which servers must all accept.
using System.Text.RegularExpressions;
using Google.Protobuf;

namespace Differential.Model;

/// <summary>A style of JSON.</summary>
internal enum JsonStyle
{
    /// <summary>Names as in the .proto file, 64-bit integers as strings, enums by name.</summary>
    Proto,

    /// <summary>Names in camel case.</summary>
    Camel,

    /// <summary>Enums and integers as numbers.</summary>
    Numbers,

    /// <summary>Includes fields with default values.</summary>
    Verbose,
}

/// <summary>Formats requests as JSON.</summary>
internal static partial class JsonText
{
    private static readonly JsonFormatter.Settings Settings =
        JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true);

    private static readonly JsonFormatter Proto = new(Settings);
    private static readonly JsonFormatter Camel = new(Settings.WithPreserveProtoFieldNames(false));
    private static readonly JsonFormatter Numbers = new(Settings.WithFormatEnumsAsIntegers(true));
    private static readonly JsonFormatter Verbose = new(Settings.WithFormatDefaultValues(true));

    /// <summary>Formats the message in this style.</summary>
    public static string Of(IMessage message, JsonStyle style) => style switch
    {
        JsonStyle.Camel => Camel.Format(message),
        JsonStyle.Numbers => Integer().Replace(Numbers.Format(message), "$1$2"),
        JsonStyle.Verbose => Verbose.Format(message),
        _ => Proto.Format(message),
    };

    // Only matches integer fields, since base64 may also consist of digits. Go's parser reads numbers up to 2^53 exactly; longer
    // ones remain strings.
    [GeneratedRegex("(\"(?:revision|limit|lease|TTL|ID|version|[a-z_]+_revision)\": ?)\"(-?[0-9]{1,15})\"")]
    private static partial Regex Integer();
}
