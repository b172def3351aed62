using System.Text;

namespace Kv.Client.Core.Keys;

internal enum SelectionForm
{
    /// <summary>Such as app.</summary>
    Name,

    /// <summary>Such as app/.</summary>
    Folder,

    /// <summary>Such as app*, for all keys with this beginning.</summary>
    Beginning,

    /// <summary>Such as */shop/*, with a star before its end.</summary>
    Pattern,
}

/// <summary>A key or prefix as a user has typed it. A command honours its star or final slash, or refuses
/// it. After a backtick, these characters and the question mark are a part of the name.</summary>
/// <param name="Text">The text as it was typed.</param>
/// <param name="Name">The text without its backticks and its final star.</param>
internal sealed record Selection(string Text, string Name, SelectionForm Form)
{
    public const string Escape = "If the * or / is a part of the key's name, write a backtick before it.";

    /// <summary>Whether the text has a question mark that is a wildcard in a pattern.</summary>
    public bool HasQuestionMark { get; private init; }

    public bool HasStar => Form is SelectionForm.Beginning or SelectionForm.Pattern;

    /// <summary>True for a name such as app. As a prefix, it would also select app-billing/.</summary>
    public bool IsBareFolderName => Form == SelectionForm.Name && IsFolderName(Name);

    public static bool IsFolderName(string prefix) =>
        prefix.Length > 0 && char.IsLetterOrDigit(prefix[prefix.Length - 1]);

    public static Selection Parse(string text)
    {
        var (name, form, hasQuestionMark) = (new StringBuilder(), SelectionForm.Name, false);
        for (var at = 0; at < text.Length; at++)
        {
            var isLast = at == text.Length - 1;
            if (text[at] == '`' && !isLast && IsSpecial(text, at + 1))
            {
                name.Append(text[++at]);
                continue;
            }

            hasQuestionMark |= text[at] == '?';
            form = (text[at], isLast) switch
            {
                _ when form == SelectionForm.Pattern => form,
                ('*', false) => SelectionForm.Pattern,
                ('*', true) => SelectionForm.Beginning,
                ('/', true) => SelectionForm.Folder,
                _ => form,
            };
            name.Append(text[at], form == SelectionForm.Beginning ? 0 : 1);
        }

        return new(text, name.ToString(), form) { HasQuestionMark = hasQuestionMark };
    }

    /// <summary>Returns the refusal of a bare folder name, for a command that cannot see which other keys
    /// the prefix would select.</summary>
    public string DescribeAmbiguity() =>
        $"The prefix '{Name}' may also select keys outside its folder. Write '{Name}/' for the folder, or "
        + $"'{Name}*' for every key that begins with '{Name}'.";

    private static bool IsSpecial(string text, int at) =>
        text[at] is '*' or '?' || (text[at] == '/' && at == text.Length - 1);
}
