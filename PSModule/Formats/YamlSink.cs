using System;
using System.Collections.Generic;
using System.IO;
using System.Text.RegularExpressions;
using Kv.Common.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Kv.Formats;

internal static class YamlSink
{
    public const string BinaryTag = YamlReader.StandardTags + "binary";

    /// <summary>Text that all tools read as a string. Numbers, dates, yes and no need quotes.</summary>
    private static readonly Regex Word = new(
        @"^(?!(y|n|yes|no|on|off|true|false|null)\z)[a-z/][a-z0-9_./:@ -]*\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Text of several lines that a block scalar preserves exactly.</summary>
    private static readonly Regex Lines = new(@"^([!-~]([ -~]*[!-~])?\n)([ -~]*[!-~]\n|\n)*([ -~]*[!-~])?\z");

    public static void Write(TextWriter text, KeyTree root) => WriteDocument(text, yaml => Write(yaml, root));

    public static void Write(TextWriter text, List<(string Name, object Value)> map) =>
        WriteDocument(text, yaml => WritePart(yaml, map));

    private static void WriteDocument(TextWriter text, Action<Emitter> write)
    {
        var yaml = new Emitter(text, new EmitterSettings().WithBestWidth(int.MaxValue));
        yaml.Emit(new StreamStart());
        yaml.Emit(new DocumentStart(null, null, isImplicit: true));
        write(yaml);
        yaml.Emit(new DocumentEnd(isImplicit: true));
        yaml.Emit(new StreamEnd());
    }

    private static void Write(Emitter yaml, KeyTree node)
    {
        if (node.Literal is { } literal)
        {
            yaml.Emit(new Scalar(default, default, literal, ScalarStyle.Plain, true, false));
        }
        else if (node.Row is { } row)
        {
            yaml.Emit(Content(row.Value));
        }
        else if (node.IsList)
        {
            yaml.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, true, SequenceStyle.Block));
            node.Children.ForEach(item => Write(yaml, item));
            yaml.Emit(new SequenceEnd());
        }
        else
        {
            yaml.Emit(new MappingStart());
            foreach (var child in node.Children)
            {
                yaml.Emit(Text(child.Name, ScalarStyle.DoubleQuoted));
                Write(yaml, child);
            }

            yaml.Emit(new MappingEnd());
        }
    }

    private static void WritePart(Emitter yaml, object part)
    {
        switch (part)
        {
            case byte[] value when PlainFormat.TryText(value) is { } spaced && spaced.Contains(" "):
                // Without quotes, a reader could take the key for two.
                yaml.Emit(new Scalar(default, default, spaced, ScalarStyle.DoubleQuoted, true, true));
                break;
            case byte[] value:
                yaml.Emit(Content(value));
                break;
            case bool flag:
                yaml.Emit(new Scalar(flag ? "true" : "false"));
                break;
            case string text:
                yaml.Emit(Text(text, ScalarStyle.DoubleQuoted));
                break;
            case List<(string Name, object Value)> map:
                yaml.Emit(new MappingStart());
                foreach (var (name, value) in map)
                {
                    WritePart(yaml, name);
                    WritePart(yaml, value);
                }

                yaml.Emit(new MappingEnd());
                break;
            default:
                var isOneLine = part is string[];
                var style = isOneLine ? SequenceStyle.Flow : SequenceStyle.Block;
                yaml.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, true, style));
                foreach (var item in (IEnumerable<object>)part)
                {
                    WritePart(yaml, item);
                }

                yaml.Emit(new SequenceEnd());
                break;
        }
    }

    private static Scalar Content(byte[] value)
    {
        if (PlainFormat.TryText(value) is { } text)
        {
            return Text(text, Lines.IsMatch(text) ? ScalarStyle.Literal : ScalarStyle.DoubleQuoted);
        }

        return new(default, BinaryTag, Convert.ToBase64String(value), ScalarStyle.Plain, false, false);
    }

    private static Scalar Text(string text, ScalarStyle unlessWord) =>
        new(default, default, text, Word.IsMatch(text) ? ScalarStyle.Any : unlessWord, true, true);
}
