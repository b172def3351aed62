using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;

namespace Kv.PowerShell.Commands;

/// <summary>Finds out whether a script is in a finally or clean block. A frame of the call stack offers only
/// its position and the text of its script, so this class parses that text, once per script.</summary>
internal sealed class CleanupBlocks
{
    private readonly Dictionary<string, Ast[]> _blocks = [];

    /// <summary>Only the innermost block counts: a script block that is defined in a finally block has a
    /// frame of its own, and the finally block may belong to the caller of Use-KvLock.</summary>
    public bool IsRunningIn(CallStackFrame frame)
    {
        var position = frame.Position;
        if (position?.StartScriptPosition.GetFullScript() is not { } script)
        {
            return false;
        }

        if (!_blocks.TryGetValue(script, out var outermostFirst))
        {
            _blocks[script] = outermostFirst = [.. Parser.ParseInput(script, out _, out _)
                .FindAll(static part => part is ScriptBlockAst || IsCleanup(part), true)];
        }

        return outermostFirst.LastOrDefault(block => Contains(block.Extent, position)) is { } innermost
            && IsCleanup(innermost);
    }

    /// <summary>Only PowerShell 7.3 and later have clean blocks.</summary>
    private static bool IsCleanup(Ast part) =>
        (part.Parent is TryStatementAst statement && statement.Finally == part)
        || (part is NamedBlockAst block && block.BlockKind.ToString() == "Clean");

    private static bool Contains(IScriptExtent outer, IScriptExtent inner) =>
        outer.StartOffset <= inner.StartOffset && inner.EndOffset <= outer.EndOffset;
}
