// Traverses protobuf messages of any type.
using System.Collections;
using Google.Protobuf;

namespace Differential.Model;

internal static class Messages
{
    /// <summary>The messages in the value of a field, which may be a list.</summary>
    public static IEnumerable<IMessage> Nested(object? value) => value switch
    {
        IMessage one => [one],
        IList list => list.OfType<IMessage>(),
        _ => [],
    };

    /// <summary>All messages of a type within a message, including itself.</summary>
    public static IEnumerable<T> All<T>(IMessage message)
        where T : IMessage
    {
        if (message is T found)
        {
            yield return found;
        }

        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            foreach (var nested in Nested(field.Accessor.GetValue(message)))
            {
                foreach (var inner in All<T>(nested))
                {
                    yield return inner;
                }
            }
        }
    }
}
