using Kv.Common.Yaml;

namespace Kv.Node.Options;

/// <summary>Parses the YAML of a configuration file.</summary>
internal static class YamlText
{
    /// <summary>Parses a text that contains a map; returns null if it is empty.</summary>
    /// <exception cref="OptionsException">The text is not one YAML document with a map.</exception>
    public static YamlMap? Parse(string text, string fileName)
    {
        try
        {
            return new YamlReader(text).ReadSingleDocument() switch
            {
                null or YamlScalar { IsNull: true } => null,
                YamlMap map => map,
                var other => throw new InvalidYamlException(other.Line, "expected keys and values"),
            };
        }
        catch (InvalidYamlException problem)
        {
            throw new OptionsException($"{fileName}({problem.Line}): {problem.Message}");
        }
    }
}
