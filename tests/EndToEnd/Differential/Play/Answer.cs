using Google.Protobuf;

namespace Differential.Play;

/// <summary>The response of one server: a message, or an error.</summary>
/// <param name="Code">The gRPC status code; 0 for success.</param>
/// <param name="Text">The error message.</param>
/// <param name="Message">The response; null for errors.</param>
/// <param name="Shape">For JSON, the HTTP status, the content type and the structure of the fields; otherwise empty.</param>
internal sealed record Answer(int Code, string Text, IMessage? Message, string Shape)
{
    /// <summary>Formats the response on one line.</summary>
    public override string ToString()
    {
        var text = Message is null ? $"code {Code}: {Text}" : Model.Describe.Message(Message);
        return Shape.Length == 0 ? text : $"{text} {Shape}";
    }
}
