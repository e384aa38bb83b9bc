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
        Features = options.Query.Engine.Features,
        AppliesRetention = options.Monitoring.AppliesRetention,
        Defaults = new ScrapeSettings
        {
            ScrapesNativeHistograms = options.Monitoring.ScrapesNativeHistograms,
            HasExtraMetrics = options.Monitoring.HasExtraMetrics,
            KeepsStartTimes = options.Monitoring.KeepsStartTimes,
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

    /// <summary>Checks the file, and applies its settings.</summary>
    /// <exception cref="SettingException">The file is invalid.</exception>
    public static ServerOptions Apply(ServerOptions options)
    {
        try
        {
            return Apply(options, LoaderOf(options, PhysicalFileSystem.Instance).Load().Main);
        }
        catch (ConfigurationException error)
        {
            throw new SettingException(error.Message);
        }
    }

    /// <summary>Makes the <c>otlp</c> section the lowest layer, and puts the retention below the last, the server's own flags.</summary>
    /// <exception cref="SettingException">A value is invalid.</exception>
    public static ServerOptions Apply(ServerOptions options, PrometheusConfig config)
    {
        string origin = $"in {options.Monitoring.ConfigPath}";
        var otlp = SettingLayer.Of(config.OtlpDefaults.Select(entry => ($"otlp_{entry.Key}", (IReadOnlyList<string>)entry.Value)), origin);
        var retention = SettingLayer.Of(
            RetentionOf(config.Retention.Time, config.Retention.Bytes).Select(limit => (limit.Setting.Key, (IReadOnlyList<string>)[limit.Value])), origin);
        SettingLayer[] others = [.. options.Layers.Except(options.FileLayers)];
        var read = ServerOptions.Read([otlp, .. others.SkipLast(1), retention, .. others.TakeLast(1)]);
        return options with
        {
            Storage = options.Storage with { Retention = read.Storage.Retention, RetentionBytes = read.Storage.RetentionBytes },
            Otlp = read.Otlp,
            InEffect = read.InEffect,
            Layers = read.Layers,
            FileLayers = [otlp, retention],
        };
    }
}
