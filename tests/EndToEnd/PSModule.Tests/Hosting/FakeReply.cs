// A response of the fake gateway: a body, a stream of lines, or nothing.

namespace PSModule.Tests.Hosting;

internal sealed record FakeReply
{
    public int Status { get; init; } = 200;

    public string Body { get; init; } = string.Empty;

    /// <summary>The lines of a streamed response. The stream then stays open unless the reply specifies otherwise.</summary>
    public string[]? Lines { get; init; }

    /// <summary>Whether the stream ends normally after its last line.</summary>
    public bool IsEnded { get; init; }

    /// <summary>Whether to close the connection after the response.</summary>
    public bool IsDropped { get; init; }

    /// <summary>Whether to send no response.</summary>
    public bool IsSilent { get; init; }

    public static FakeReply Json(string body) => new() { Body = body };

    public static FakeReply Error(int status, int code, string message) => new()
    {
        Status = status,
        Body = $"{{\"error\":\"{message}\",\"code\":{code},\"message\":\"{message}\"}}",
    };

    public static FakeReply Silence() => new() { IsSilent = true };

    public static FakeReply Stream(params string[] lines) => new() { Lines = lines };
}
