using Fuzz.Parsers;

namespace Fuzz;

/// <summary>All targets: the parsers for external input.</summary>
internal static class Targets
{
    public static IReadOnlyList<Target> All { get; } =
    [
        new CommandTarget(),
        new ConfigurationChangeTarget(),
        new EtcdEntryTarget(),
        new PeerMessageTarget(),
        new PeerFramesTarget(),
        new EtcdStreamTarget(),
        new EtcdMemberTreeTarget(),
        new PeerDocumentTarget(),
        new LogTarget(),
        new SnapshotTarget(),
        new EtcdFileTarget(),
        new TimesTarget(),
        new RecordingTarget(),
        new JsonRequestTarget(),
        new JsonFramesTarget(),
        new V2RequestTarget(),
        new V2AuthTarget(),
        new CommandLineTarget(),
        new EnvironmentTarget(),
        new FlagValueTarget(),
        new YamlTarget(),
        new EditorTarget(),
        new CloudConfigTarget(),
        new Http2Target(),
        new TokenTarget(),
        new KeyFileTarget(),
        new RevocationListTarget(),
        new RegistryTarget(),
        new ClientPortTarget(),
        new SecurePortTarget(),
        new PeerPortTarget(),
    ];

    public static Target? Find(string name) => All.FirstOrDefault(target => target.Name == name);
}
