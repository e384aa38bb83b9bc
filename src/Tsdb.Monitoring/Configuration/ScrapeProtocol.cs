using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>An exposition format that a scrape can ask for.</summary>
/// <param name="Name">Its name in configuration files.</param>
/// <param name="MediaType">Its media type, without parameters.</param>
/// <param name="Parameters">The parameters in the Accept header.</param>
internal sealed record ScrapeProtocol(string Name, string MediaType, string Parameters)
{
    public const string ProtobufType = "application/vnd.google.protobuf";
    public const string OpenMetricsType = "application/openmetrics-text";
    public const string TextType = "text/plain";

    /// <summary>All of them, in the default order for native histograms and start times. Otherwise the default omits the first.</summary>
    public static IReadOnlyList<ScrapeProtocol> All { get; } =
    [
        new("PrometheusProto", ProtobufType, "proto=io.prometheus.client.MetricFamily;encoding=delimited"),
        new("OpenMetricsText1.0.0", OpenMetricsType, "version=1.0.0"),
        new("OpenMetricsText0.0.1", OpenMetricsType, "version=0.0.1"),
        new("PrometheusText1.0.0", TextType, "version=1.0.0"),
        new("PrometheusText0.0.4", TextType, "version=0.0.4"),
    ];

    public static ScrapeProtocol Read(YamlValue value) => All.FirstOrDefault(protocol => protocol.Name == value.Text())
        ?? throw value.Error($"unknown scrape protocol \"{value.Text()}\"; expected one of {string.Join(", ", All.Select(protocol => protocol.Name))}");

    /// <summary>Formats the Accept header for protocols in order of preference.</summary>
    public static string AcceptHeaderOf(IReadOnlyList<ScrapeProtocol> protocols, string escaping) => string.Join(',', protocols
        .Select(protocol => $"{protocol.MediaType};{protocol.Parameters}{(protocol.Parameters == "version=1.0.0" ? $";escaping={escaping}" : "")}")
        .Append("*/*")
        .Select((type, index) => $"{type};q=0.{All.Count + 1 - index}"));
}
