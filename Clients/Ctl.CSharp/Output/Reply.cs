using Google.Protobuf;
using Kv.Common.Protos;

namespace Kv.Ctl.Output;

/// <summary>A response in all formats of --write-out. Formats that are null do not exist for this command.</summary>
internal sealed record Reply
{
    public required Action<Out> Simple { get; init; }

    public required Action<GoJson> Json { get; init; }

    public Action<FieldsOut>? Fields { get; init; }

    public Table? Table { get; init; }

    public Action<Out>? Protobuf { get; init; }

    /// <summary>Creates the reply of a command that returns one message.</summary>
    /// <param name="fields">The fields after those of the header.</param>
    public static Reply Of(IMessage message, ResponseHeader header, Action<Out> simple, Action<FieldsOut>? fields = null) => new()
    {
        Simple = simple,
        Json = json => json.Message(message),
        Fields = output =>
        {
            output.Header(header);
            fields?.Invoke(output);
        },
        Protobuf = output => output.Write(message.ToByteArray()),
    };

    /// <exception cref="CtlException">The command does not have this format.</exception>
    public void Write(Out output, OutputFormat format)
    {
        switch (format)
        {
            case OutputFormat.Simple:
                Simple(output);
                return;
            case OutputFormat.Json:
                var json = new GoJson();
                Json(json);
                output.Line(json.ToString());
                return;
            case OutputFormat.Fields when Fields is not null:
                Fields(new FieldsOut(output));
                return;
            case OutputFormat.Protobuf when Protobuf is not null:
                Protobuf(output);
                return;
            case OutputFormat.Table when Table is not null:
                Table.Write(output);
                return;
            default:
                throw new CtlException(
                    ExitCode.BadFeature, $"{format.ToString().ToLowerInvariant()} not supported as output format");
        }
    }
}

/// <summary>The values of --write-out.</summary>
internal enum OutputFormat
{
    Simple,
    Table,
    Json,
    Fields,
    Protobuf,
}
