using Tsdb.Monitoring.Http;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>Prints a configuration for readers: without the values that were read as secrets, and without those in URLs and their parameters.</summary>
internal static class ConfigText
{
    public static string Of(PrometheusConfig config) => YamlWriter.Write(Redact(EffectiveConfig.Of(config), key: ""));

    // The key is that of the node, or of the list that contains it.
    private static YamlNode Redact(YamlNode node, string key) => node switch
    {
        { IsSecret: true } => node,
        { Text: { } text } => new YamlNode(node.Line)
        {
            Text = key is "url" or "proxy_url" or "token_url" or "api_server" or "host" ? UrlSecrets.HideAll(text) : UrlSecrets.Hide(text),
            IsPlain = node.IsPlain,
        },
        { Items: { } items } => new YamlNode(node.Line) { Items = [.. items.Select(item => Redact(item, key))] },
        { Entries: { } entries } => new YamlNode(node.Line)
        {
            Entries = [.. from entry in entries
                          let name = entry.Key.Text ?? ""
                          select (entry.Key, IsSecret(node, key, name) ? new YamlNode(node.Line) { Text = "", IsSecret = true } : Redact(entry.Value, name))],
        },
        _ => node,
    };

    private static bool IsSecret(YamlNode map, string keyOfMap, string name) => keyOfMap is "params" or "endpoint_params"
        ? UrlSecrets.IsSecretParameter(name)
        : UrlSecrets.IsSecretLabel(name == "replacement" ? map.Entries!.FirstOrDefault(entry => entry.Key.Text == "target_label").Value?.Text ?? "" : name);
}
