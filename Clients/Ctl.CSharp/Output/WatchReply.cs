using Google.Protobuf;
using Kv.Node.Protos;

namespace Kv.Ctl.Output;

/// <summary>Replies with the changes that a watch reports.</summary>
internal static class WatchReply
{
    public static Reply Of(WatchResponse response) => new()
    {
        Simple = output =>
        {
            foreach (var change in response.Events)
            {
                output.Line(TypeOf(output, change));
                if (change.PrevKv is not null)
                {
                    Pair(output, change.PrevKv);
                }

                Pair(output, change.Kv);
            }
        },
        Json = json => json.Object(() => json
            .Name("Header").Message(response.Header)
            .Name("Events").Value(response.Events)
            .Name("CompactRevision").Value(response.CompactRevision)
            .Name("Canceled").Value(response.Canceled)
            .Name("Created").Value(response.Created)),
        Fields = fields =>
        {
            fields.Header(response.Header);
            foreach (var change in response.Events)
            {
                fields.Field("Type", TypeOf(change));
                if (change.PrevKv is not null)
                {
                    fields.Pair("Prev", change.PrevKv);
                }

                fields.Pair("", change.Kv);
            }
        },
        Protobuf = output => output.Write(new WatchResponse
        {
            Header = response.Header,
            Created = response.Created,
            Canceled = response.Canceled,
            CompactRevision = response.CompactRevision,
            Events = { response.Events },
        }.ToByteArray()),
    };

    public static string TypeOf(Event change) => change.Type == Event.Types.EventType.Put ? "PUT" : "DELETE";

    public static string TypeOf(Out output, Event change) =>
        output.Paint(TypeOf(change), change.Type == Event.Types.EventType.Put ? Color.Green : Color.Red);

    private static void Pair(Out output, KeyValue pair)
    {
        output.Key(pair.Key);
        output.Line();
        output.Bytes(pair.Value);
        output.Line();
    }
}
