using System.ComponentModel;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Clustering;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/config</c>, <c>flags</c> and <c>settings</c>: the effective settings as YAML, by flag, and with descriptions.</summary>
internal sealed class SettingsEndpoints(IClusterHost cluster, MonitoringHost? monitoring = null) : IEndpoint
{
    private IEnumerable<(Setting Setting, IReadOnlyList<string> Values)> Shown =>
        cluster.Options.InEffect.Select(entry => entry.Setting.IsSecret ? (entry.Setting, ["<secret>"]) : entry);

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/config", context => Envelope.WriteAsync(context, new YamlConfiguration(Yaml()), StatusJson.Default.Configuration))
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented("Status", "Returns the effective settings", "As YAML: the Prometheus configuration without its secrets, and then the section Tsdb.");
        routes.MapGet("/api/v1/status/flags", context => Envelope.WriteAsync(context, Flags(), StatusJson.Default.Flags))
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented("Status", "Returns the effective settings by flag", "A map from command-line flags, without leading dashes, to their values.");
        routes.MapGet("/api/v1/status/settings", context => Envelope.WriteAsync(context, Described(), StatusJson.Default.Settings))
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented("Status", "Returns the effective settings with descriptions", "The flag, value, default and description of each setting.");
    }

    private DescribedSetting[] Described() =>
    [
        .. from entry in Shown
           let setting = entry.Setting
           select new DescribedSetting(setting.Option, string.Join(',', entry.Values), setting.DefaultRule ?? setting.DefaultText, setting.Description),
    ];

    private Dictionary<string, string> Flags() => Shown.ToDictionary(entry => entry.Setting.Option.TrimStart('-'), entry => string.Join(',', entry.Values));

    // Any JSON string is a valid YAML string.
    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private string Yaml()
    {
        var yaml = new StringBuilder(monitoring?.Text ?? "global: {}\n").Append(Setting.Section).Append(":\n");
        foreach (IGrouping<string, (Setting Setting, IReadOnlyList<string> Values)> section in
            Shown.GroupBy(entry => entry.Setting.Key.Contains(':', StringComparison.Ordinal) ? entry.Setting.Key.Split(':')[0] : ""))
        {
            string indent = section.Key.Length == 0 ? "  " : "    ";
            if (section.Key.Length > 0)
            {
                yaml.Append("  ").Append(section.Key).Append(":\n");
            }

            foreach ((Setting setting, IReadOnlyList<string> values) in section)
            {
                yaml.Append(indent).Append(setting.Key[(setting.Key.IndexOf(':', StringComparison.Ordinal) + 1)..]).Append(": ");
                yaml.Append(setting.IsRepeatable ? $"[{string.Join(',', values.Select(Quote))}]" : Quote(values[0])).Append('\n');
            }
        }

        return yaml.ToString();
    }
}

[Description("The effective settings.")]
internal sealed record YamlConfiguration(string Yaml);

[Description("A setting and its effective value.")]
internal sealed record DescribedSetting(string Flag, string Value, string Default, [property: Description("Markdown.")] string Description);
