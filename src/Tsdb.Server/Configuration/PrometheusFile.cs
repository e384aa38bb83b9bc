using Tsdb.Embedded.Configuration;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;
using Tsdb.Rules;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Configuration;

/// <summary>The file of <c>--prometheus-config</c> as a source of settings.</summary>
internal static class PrometheusFile
{
    /// <summary>Creates the loader of a server's file.</summary>
    public static ConfigLoader LoaderOf(ServerOptions options, IFileSystem files) => new(files, options.Monitoring.ConfigPath)
    {
        Environment = Environment.GetEnvironmentVariable,
        ExpandsEnvironment = options.Monitoring.ExpandsEnvironment,
        Ignored = options.Monitoring.Ignored,
        Features = options.Query.Features,
        AppliesRetention = options.Monitoring.AppliesRetention,
        Defaults = new ScrapeSettings
        {
            ScrapesNativeHistograms = options.Monitoring.ScrapesNativeHistograms,
            HasExtraMetrics = options.Monitoring.HasExtraMetrics,
        },
    };

    /// <summary>Translates the retention of Prometheus, where 0 is no limit. A limit below the server's minimum is raised to it.</summary>
    public static IEnumerable<(Setting Setting, string Value)> RetentionOf(TimeSpan time, long bytes)
    {
        if (time > TimeSpan.Zero)
        {
            yield return (StorageSettings.Retention, PrometheusDuration.Format(time > StorageSettings.MinRetention ? time : StorageSettings.MinRetention));
        }

        if (bytes > 0)
        {
            yield return (StorageSettings.RetentionBytes, Quantity.SizeText(Math.Max(bytes, StorageSettings.MinRetentionBytes)));
        }
    }

    /// <summary>Checks the file. Adds its <c>otlp</c> section as the lowest layer, and its retention below the last, the server's own flags.</summary>
    /// <exception cref="SettingException">The file is invalid.</exception>
    public static ServerOptions Apply(ServerOptions options)
    {
        try
        {
            PrometheusConfig config = LoaderOf(options, PhysicalFileSystem.Instance).Load().Main;
            IEnumerable<(string, IReadOnlyList<string>)> values =
                config.OtlpDefaults.Select(entry => ($"otlp_{entry.Key}", (IReadOnlyList<string>)entry.Value));
            IEnumerable<(string, IReadOnlyList<string>)> retention =
                RetentionOf(config.Retention.Time, config.Retention.Bytes).Select(limit => (limit.Setting.Key, (IReadOnlyList<string>)[limit.Value]));
            string origin = $"in {options.Monitoring.ConfigPath}";
            return ServerOptions.Read(
                [SettingLayer.Of(values, origin), .. options.Layers.SkipLast(1), SettingLayer.Of(retention, origin), .. options.Layers.TakeLast(1)]);
        }
        catch (ConfigurationException error)
        {
            throw new SettingException(error.Message);
        }
    }
}
