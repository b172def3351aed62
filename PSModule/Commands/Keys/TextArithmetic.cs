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

/// <summary>Keeps a script of Update-KvKey from calculating with text. PowerShell's operators follow the type
/// of their left operand, so for the text 5, { $_ + 1 } returns 51.</summary>
/// <param name="script">The script.</param>
/// <param name="valueOf">Returns the value of one of the caller's variables.</param>
internal sealed class TextArithmetic(ScriptBlock script, Func<string, object?> valueOf)
{
    private readonly HashSet<string> _aliases = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a number if the text is one and the script certainly calculates with it, and otherwise
    /// the text.</summary>
    /// <exception cref="KvValueException">The script needs both forms.</exception>
    public object Convert(string text, string key)
    {
        if (NumberOf(text) is not { } number)
        {
            return text;
        }

        FindAliases();
        if (!Contains(Calculates))
        {
            return text;
        }

        return Contains(UsesText) ? throw Ambiguous(key) : number;
    }

    /// <summary>Refuses digits that the script has appended to a number, unless it has asked for text. This
    /// covers the calculations that its syntax does not show, such as those of a function.</summary>
    /// <exception cref="KvValueException">The result may come from a calculation with text.</exception>
    public void CheckResult(object? given, object? result, string key)
    {
        if ((given, result) is (string before, string after)
            && NumberOf(before) is not null
            && after.Length > before.Length
            && after.StartsWith(before, StringComparison.Ordinal)
            && after.Skip(before.Length).All(static c => char.IsDigit(c) || c is '.' or '-')
            && Contains(MayCalculate))
        {
            throw Ambiguous(key);
        }
    }

    private static KvValueException Ambiguous(string key) => new(
        KvErrorId.ArgumentInvalid,
        ErrorCategory.InvalidArgument,
        $"The value of '{key}' is a number stored as text, and the script could mean either form. Nothing "
        + "was written. Write { [int] $_ + 1 } to calculate, or { \"${_}1\" } to append text.");

    private static bool IsNumeric(Type type) =>
        Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal;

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

    /// <summary>Returns the operands of + or *.</summary>
    private static (Ast Left, Ast Right, bool IsPlus)? OperandsOf(Ast node) => node switch
    {
        BinaryExpressionAst { Operator: TokenKind.Plus or TokenKind.Multiply } binary =>
            (Unwrap(binary.Left), Unwrap(binary.Right), binary.Operator == TokenKind.Plus),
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
        OperandsOf(node) is var (left, right, _) && MayBeValue(left) && IsNumber(right);

    private bool MayCalculate(Ast node)
    {
        if (OperandsOf(node) is var (left, right, _))
        {
            return left is not (ConvertExpressionAst or ConstantExpressionAst or BinaryExpressionAst)
                && !IsText(left) && !IsText(right);
        }

        return node is CommandAst or PipelineAst { PipelineElements.Count: > 1 } && MayBeValue(node);
    }

    private bool UsesText(Ast node) => node switch
    {
        MemberExpressionAst member => IsValue(member.Expression),
        IndexExpressionAst index => IsValue(index.Target) || IsValue(index.Index),
        _ => OperandsOf(node) is (var left, var right, true) && MayBeValue(left) && IsText(right),
    };

    /// <summary>A variable with digits counts as a number, because environment variables and other keys hold
    /// their numbers as strings.</summary>
    private bool IsNumber(Ast operand) => IsValue(operand) || ValueOf(operand) switch
    {
        string text => NumberOf(text) is not null,
        { } other => IsNumeric(other.GetType()),
        null => operand is ExpressionAst expression && IsNumeric(expression.StaticType),
    };

    private bool IsText(Ast operand) => ValueOf(operand) is string text
        ? NumberOf(text) is null
        : (operand as ExpressionAst)?.StaticType == typeof(string);

    /// <summary>Returns null unless the operand is one of the caller's variables.</summary>
    private object? ValueOf(Ast operand) => operand is VariableExpressionAst variable && !MayBeValue(variable)
        ? KvValue.Plain(valueOf(variable.VariablePath.UserPath))
        : null;
}
