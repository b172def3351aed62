using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Kv.PowerShell.Client.Json;

/// <summary>Gives the properties of messages their names in the gateway. Those of the module are in camel
/// case, unless they have an attribute.</summary>
internal sealed class GatewayNames : DefaultContractResolver
{
    private static readonly SnakeCaseNamingStrategy SnakeCase = new();

    public GatewayNames() => NamingStrategy = new CamelCaseNamingStrategy();

    /// <summary>By default, the serializer compiles a method for each property. That takes longer than all
    /// requests of a short script.</summary>
    protected override IValueProvider CreateMemberValueProvider(MemberInfo member) =>
        new ReflectionValueProvider(member);

    protected override JsonProperty CreateProperty(MemberInfo member, MemberSerialization memberSerialization)
    {
        var property = base.CreateProperty(member, memberSerialization);
        property.Ignored |= property.PropertyType == typeof(Route);
        if (member.DeclaringType.Namespace != typeof(Response).Namespace)
        {
            return property;
        }

        var snake = SnakeCase.GetPropertyName(member.Name, hasSpecifiedName: false);
        property.Ignored = !property.Writable;
        property.PropertyName = member.Name switch
        {
            _ when member.DeclaringType == typeof(RequestOp) => "request_" + snake,
            _ when member.DeclaringType == typeof(ResponseOp) => "response_" + snake,
            "Id" when member.DeclaringType == typeof(ApplyRequest) => snake,
            "Id" or "Ttl" => member.Name.ToUpperInvariant(),
            "IsLearner" or "ReplacedClusters" => property.PropertyName,
            "PeerUrls" => "peerURLs",
            "ClientUrls" => "clientURLs",
            _ => snake,
        };
        return property;
    }
}
