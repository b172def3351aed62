using System;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Commands;

/// <summary>Recognizes a script of Update-KvKey that calculates with a number without converting it from
/// text. For the value 5, { $_ + 1 } returns 51 and { $_ * 2 } returns 55.</summary>
internal static class TextArithmetic
{
    /// <summary>True if the script has appended digits to a number, and has not asked for text.</summary>
    /// <param name="script">The script.</param>
    /// <param name="before">The value that the script received.</param>
    /// <param name="after">The value that the script returned.</param>
    /// <param name="valueOf">Returns the value of a variable.</param>
    public static bool HasJoined(
        ScriptBlock script, string before, string after, Func<string, object?> valueOf)
    {
        return double.TryParse(before, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
            && after.Length > before.Length
            && after.StartsWith(before, StringComparison.Ordinal)
            && after.Skip(before.Length).All(static c => char.IsDigit(c) || c is '.' or '-')
            && script.Ast.Find(IsCalculation, searchNestedScriptBlocks: false) is not null;

        bool IsCalculation(Ast node) => node switch
        {
            BinaryExpressionAst { Operator: TokenKind.Plus or TokenKind.Multiply } binary =>
                IsValue(script, binary.Left) && !IsText(binary.Right),
            AssignmentStatementAst { Operator: TokenKind.PlusEquals or TokenKind.MultiplyEquals } change =>
                IsValue(script, change.Left) && !IsText((change.Right as CommandExpressionAst)?.Expression),
            _ => false,
        };

        bool IsText(ExpressionAst? operand) => operand is VariableExpressionAst variable
            ? KvValue.Plain(valueOf(variable.VariablePath.UserPath)) is string
            : operand?.StaticType == typeof(string);
    }

    /// <summary>True for $_, $args[0] and the script's first parameter.</summary>
    private static bool IsValue(ScriptBlock script, ExpressionAst operand)
    {
        var parameter = (script.Ast as ScriptBlockAst)?.ParamBlock?.Parameters.FirstOrDefault();
        string?[] names = ["$_", "$PSItem", "$args[0]", parameter?.Name.Extent.Text];
        return names.Contains(operand.Extent.Text, StringComparer.OrdinalIgnoreCase);
    }
}
