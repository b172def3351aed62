using System;
using System.Collections.Generic;
using System.IO;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Kv.Formats;

internal sealed class YamlSink : TreeSink
{
    private const string BinaryTag = "tag:yaml.org,2002:binary";

    /// <summary>Text that all tools read as a string. Everything else is quoted, such as numbers, dates, yes and no.</summary>
    private static readonly Regex Word = new(
        @"^(?!(y|n|yes|no|on|off|true|false|null)\z)[a-z/][a-z0-9_./:@ -]*\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Text that a block scalar preserves exactly.</summary>
    private static readonly Regex Lines = new(@"^([!-~]([ -~]*[!-~])?\n)([ -~]*[!-~]\n|\n)*([ -~]*[!-~])?\z", RegexOptions.CultureInvariant);

    private readonly Emitter _yaml;

    private YamlSink(Emitter yaml, string separator, Action<string> warn)
        : base(separator, warn) => _yaml = yaml;

    public static void Write(TextWriter text, string separator, bool asArray, IEnumerable<(string Key, byte[] Value)> rows, Action<string> warn)
    {
        var yaml = new Emitter(text, new EmitterSettings().WithBestWidth(int.MaxValue));
        yaml.Emit(new StreamStart());
        yaml.Emit(new DocumentStart(null, null, isImplicit: true));
        var sink = new YamlSink(yaml, separator, warn);
        if (asArray)
        {
            sink.Tree(KeyTree.Of(separator, rows, warn));
        }
        else
        {
            yaml.Emit(new MappingStart());
            sink.WriteAll(rows);
            yaml.Emit(new MappingEnd());
        }

        yaml.Emit(new DocumentEnd(isImplicit: true));
        yaml.Emit(new StreamEnd());
    }

    protected override void Open(string name)
    {
        Text(name, ScalarStyle.DoubleQuoted);
        _yaml.Emit(new MappingStart());
    }

    protected override void Close() => _yaml.Emit(new MappingEnd());

    protected override void Value(string name, string key, byte[] value)
    {
        Text(name, ScalarStyle.DoubleQuoted);
        Content(value);
    }

    private void Tree(KeyTree.Node node)
    {
        if (node.Row is { } row)
        {
            Content(row.Value);
        }
        else if (node.Items() is { } items)
        {
            _yaml.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, true, SequenceStyle.Block));
            items.ForEach(Tree);
            _yaml.Emit(new SequenceEnd());
        }
        else
        {
            _yaml.Emit(new MappingStart());
            foreach (var child in node.Children)
            {
                Text(child.Name, ScalarStyle.DoubleQuoted);
                Tree(child);
            }

            _yaml.Emit(new MappingEnd());
        }
    }

    private void Content(byte[] value)
    {
        if (PlainFormat.TryText(value) is { } text)
        {
            Text(text, text.IndexOf('\n') >= 0 && Lines.IsMatch(text) ? ScalarStyle.Literal : ScalarStyle.DoubleQuoted);
        }
        else
        {
            _yaml.Emit(new Scalar(AnchorName.Empty, BinaryTag, Convert.ToBase64String(value), ScalarStyle.Plain, false, false));
        }
    }

    private void Text(string text, ScalarStyle unlessWord) =>
        _yaml.Emit(new Scalar(AnchorName.Empty, TagName.Empty, text, Word.IsMatch(text) ? ScalarStyle.Any : unlessWord, true, true));
}
