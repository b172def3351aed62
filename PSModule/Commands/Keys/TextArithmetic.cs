using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;
using System.Numerics;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Decides whether a script of Update-KvKey receives a value such as 5 as text or as a number.
/// PowerShell's operators follow the type of their left operand, so with text, { $_ + 1 } would return
/// 51.</summary>
/// <param name="script">The script.</param>
/// <param name="valueOf">Returns the value of one of the caller's variables.</param>
internal sealed class TextArithmetic(ScriptBlock script, Func<string, object?> valueOf)
{
    private readonly HashSet<string> _aliases = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a number if the text is one and the script calculates, and otherwise the
    /// text.</summary>
    /// <exception cref="KvValueException">The script needs both forms.</exception>
    public object Convert(string text, string key)
    {
        if (NumberOf(text) is not { } number)
        {
            return text;
        }

        FindAliases();
        var usesText = Contains(UsesText);
        if (!Contains(Calculates))
        {
            // A command may calculate, and it can convert the number back if no character gets lost.
            var isExact = KvValue.Text(number) == text;
            return !usesText && isExact && Contains(IsPassedToCommand) ? number : text;
        }

        return !usesText ? number : throw new KvValueException(
            KvErrorId.ArgumentInvalid,
            ErrorCategory.InvalidArgument,
            $"The value of '{key}' is a number, and the script both calculates and works with text. Nothing "
            + "was written. Convert the value where you use it: [int] $_ for a number, or \"$_\" for text.");
    }

    private static object? NumberOf(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        if (long.TryParse(text, NumberStyles.Integer, culture, out var integer))
        {
            return integer;
        }

        if (BigInteger.TryParse(text, NumberStyles.Integer, culture, out var large))
        {
            return large;
        }

        return decimal.TryParse(text, NumberStyles.Float, culture, out var fraction) ? fraction : null;
    }

    /// <summary>Returns the operands of an operator whose meaning depends on the type of the left
    /// one.</summary>
    private static (Ast Left, Ast Right, bool IsPlus)? OperandsOf(Ast node) => node switch
    {
        BinaryExpressionAst
        {
            Operator: TokenKind.Plus or TokenKind.Multiply or TokenKind.Igt or TokenKind.Ige or TokenKind.Ilt
                or TokenKind.Ile or TokenKind.Cgt or TokenKind.Cge or TokenKind.Clt or TokenKind.Cle,
        } binary => (Unwrap(binary.Left), Unwrap(binary.Right), binary.Operator == TokenKind.Plus),
        AssignmentStatementAst { Operator: TokenKind.PlusEquals or TokenKind.MultiplyEquals } change =>
            (change.Left, Unwrap(change.Right), change.Operator == TokenKind.PlusEquals),
        _ => null,
    };

    private static Ast Unwrap(Ast node) => node switch
    {
        ParenExpressionAst group => Unwrap(group.Pipeline),
        PipelineAst { PipelineElements.Count: 1 } pipeline => Unwrap(pipeline.PipelineElements[0]),
        CommandExpressionAst statement => Unwrap(statement.Expression),
        _ => node,
    };

    /// <summary>True if the value may reach this expression without a conversion, also through
    /// variables.</summary>
    private bool MayBeValue(Ast node) => IsValue(node) || node switch
    {
        VariableExpressionAst variable => _aliases.Contains(variable.VariablePath.UserPath),
        BinaryExpressionAst { ErrorPosition.Text: "+" or "*" or "??" } binary =>
            MayBeValue(binary.Left) && !IsText(Unwrap(binary.Right)),
        BinaryExpressionAst or ConvertExpressionAst or MemberExpressionAst or IndexExpressionAst
            or ExpandableStringExpressionAst => false,
        _ => node.FindAll(child => child.Parent == node, true).Any(MayBeValue),
    };

    /// <summary>Collects the variables to which the script assigns the value.</summary>
    private void FindAliases()
    {
        foreach (var node in script.Ast.FindAll(static node => node is AssignmentStatementAst, true))
        {
            if (node is AssignmentStatementAst { Left: VariableExpressionAst target } assignment
                && MayBeValue(assignment.Right))
            {
                _aliases.Add(target.VariablePath.UserPath);
            }
        }
    }

    /// <summary>True for $_, $args[0] and the script's first parameter.</summary>
    private bool IsValue(Ast operand)
    {
        var parameter = (script.Ast as ScriptBlockAst)?.ParamBlock?.Parameters.FirstOrDefault();
        string?[] names = ["$_", "${_}", "$PSItem", "$args[0]", parameter?.Name.Extent.Text];
        return names.Contains(operand.Extent.Text, StringComparer.OrdinalIgnoreCase);
    }

    private bool Contains(Func<Ast, bool> isMatch) => script.Ast.Find(isMatch, true) is not null;

    private bool Calculates(Ast node) =>
        OperandsOf(node) is var (left, right, _) && MayBeValue(left) && !IsText(right);

    private bool UsesText(Ast node) => node switch
    {
        MemberExpressionAst member => IsValue(member.Expression),
        IndexExpressionAst index => IsValue(index.Target) || IsValue(index.Index),
        _ => OperandsOf(node) is (var left, var right, true) && MayBeValue(left) && IsText(right),
    };

    private bool IsPassedToCommand(Ast node) =>
        node is ExpressionAst
        && node.Parent is CommandAst or CommandParameterAst
            or CommandExpressionAst { Parent: PipelineAst { PipelineElements.Count: > 1 } }
        && MayBeValue(node);

    /// <summary>A variable with digits is not text, because environment variables and other keys hold their
    /// numbers as strings.</summary>
    private bool IsText(Ast operand)
    {
        if (operand is not VariableExpressionAst variable)
        {
            return (operand as ExpressionAst)?.StaticType == typeof(string);
        }

        return !MayBeValue(variable)
            && KvValue.Plain(valueOf(variable.VariablePath.UserPath)) is string text
            && NumberOf(text) is null;
    }
}
