using System.Collections.Generic;
using System.IO;
using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace Kv.Node.Options;

/// <summary>YamlDotNet's scanner, corrected for valid YAML that it misreads.</summary>
/// <param name="text">The text after <see cref="YamlBlocks.Mend"/>.</param>
/// <param name="blocks">The instance that mended it.</param>
internal sealed class YamlTokens(TextReader text, YamlBlocks blocks) : IScanner
{
    private readonly Scanner _scanner = new(text);
    private readonly List<Token> _ahead = [];

    /// <summary>For each open bracket, whether it is a brace.</summary>
    private readonly Stack<bool> _isBrace = [];

    private Token? _previous;

    public Mark CurrentPosition => _scanner.CurrentPosition;

    public Token? Current { get; private set; }

    public static Parser ParserOf(string text)
    {
        var blocks = new YamlBlocks();
        return new Parser(new YamlTokens(new LineReader(new StringReader(text), blocks.Mend), blocks));
    }

    /// <summary>The parser calls this twice after a value with an anchor inside braces, where YamlDotNet's scanner skips the comma.</summary>
    public bool MoveNextWithoutConsuming() => Current is not (null or StreamEnd) || MoveNext();

    public bool MoveNext()
    {
        Current = Take();
        if (Current is Scalar scalar)
        {
            Current = blocks.Restore(scalar);
        }
        else if (Current is FlowMappingStart or FlowSequenceStart)
        {
            _isBrace.Push(Current is FlowMappingStart);
        }
        else if (Current is FlowMappingEnd or FlowSequenceEnd && _isBrace.Count > 0)
        {
            _isBrace.Pop();
        }

        _previous = Current;
        return Current is not null;
    }

    public void ConsumeCurrent() => Current = null;

    /// <summary>Inside braces, a name may be on an earlier line than its colon. The scanner then reports the name as a value, and
    /// an empty name before the colon.</summary>
    private Token? Take()
    {
        if (_isBrace.Count > 0 && _isBrace.Peek())
        {
            if (_previous is FlowMappingStart or FlowEntry && Peek(0) is Scalar or Anchor or Tag or AnchorAlias)
            {
                return new Key(_ahead[0].Start, _ahead[0].Start);
            }

            if (_previous is Scalar && Peek(0) is Key && Peek(1) is Scalar { Value.Length: 0, Style: ScalarStyle.Plain })
            {
                _ahead.RemoveRange(0, 2);
            }
        }

        var token = Peek(0);
        _ahead.Remove(token!);
        return token;
    }

    private Token? Peek(int index)
    {
        while (_ahead.Count <= index && _scanner.MoveNext())
        {
            _ahead.Add(_scanner.Current!);
        }

        return index < _ahead.Count ? _ahead[index] : null;
    }
}
