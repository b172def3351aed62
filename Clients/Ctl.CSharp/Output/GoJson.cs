// JSON as Go writes it: numbers are not quoted, fields with zero values are missing, and <, > and & are escaped.
using System.Collections;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Kv.Ctl.Output;

/// <summary>Writes JSON. Commas are added between the values of an object or array.</summary>
internal sealed class GoJson
{
    private readonly StringBuilder _text = new();
    private bool _needsComma;

    public override string ToString() => _text.ToString();

    /// <summary>Writes a message like etcd's client: each field under the name in the .proto file.</summary>
    public GoJson Message(IMessage message) => Object(() => Fields(message));

    /// <summary>Writes the fields of a message into the current object.</summary>
    public GoJson Fields(IMessage message)
    {
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            if (field.RealContainingOneof is { } choice)
            {
                // Only responses of a transaction have a choice.
                if (choice.Accessor.GetCaseFieldDescriptor(message) == field)
                {
                    Name("Response").Object(() => Name(field.Name).Value(field.Accessor.GetValue(message)));
                }
            }
            else if (field.Accessor.GetValue(message) is var value && !IsZero(value))
            {
                Name(field.Name).Value(value);
            }
        }

        return this;
    }

    public GoJson Object(Action content) => Enclose('{', content, '}');

    public GoJson Array<T>(IEnumerable<T> items, Action<T> write) => Enclose('[', () =>
    {
        foreach (var item in items)
        {
            write(item);
        }
    }, ']');

    public GoJson Name(string name)
    {
        String(name);
        _text.Append(':');
        _needsComma = false;
        return this;
    }

    /// <summary>Writes a field, unless its value is null.</summary>
    public GoJson Optional(string name, object? value) => value is null ? this : Name(name).Value(value);

    public GoJson Value(object? value) => value switch
    {
        null => Raw("null"),
        bool isTrue => Raw(isTrue ? "true" : "false"),
        string text => String(text),
        ByteString bytes => String(bytes.ToBase64()),
        IMessage message => Message(message),
        Enum number => Raw(number.ToString("d")),
        IEnumerable items => Array(items.Cast<object>(), item => Value(item)),
        IFormattable number => Raw(number.ToString(null, null)),
        _ => throw new ArgumentException($"no JSON for {value.GetType()}", nameof(value)),
    };

    private static bool IsZero(object? value) => value switch
    {
        null or false or 0 or 0L or 0U or 0UL or "" => true,
        ByteString { IsEmpty: true } or ICollection { Count: 0 } => true,
        Enum number => Convert.ToInt32(number, null) == 0,
        _ => false,
    };

    private GoJson String(string text)
    {
        Separate();
        _text.Append('"');
        foreach (var one in text)
        {
            _ = one switch
            {
                '"' or '\\' => _text.Append('\\').Append(one),
                '\n' => _text.Append(@"\n"),
                '\r' => _text.Append(@"\r"),
                '\t' => _text.Append(@"\t"),
                < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029' => _text.Append($"\\u{(int)one:x4}"),
                _ => _text.Append(one),
            };
        }

        _text.Append('"');
        return this;
    }

    public GoJson Raw(string text)
    {
        Separate();
        _text.Append(text);
        return this;
    }

    private GoJson Enclose(char open, Action content, char close)
    {
        Separate();
        _text.Append(open);
        _needsComma = false;
        content();
        _text.Append(close);
        _needsComma = true;
        return this;
    }

    private void Separate()
    {
        if (_needsComma)
        {
            _text.Append(',');
        }

        _needsComma = true;
    }
}
