using Tsdb.Embedded.Configuration;
using Tsdb.Monitoring.Configuration;
using Tsdb.Rules;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Monitoring;

/// <summary>Applies the retention and the <c>otlp</c> section of a reloaded file, with the precedence that they have at startup.</summary>
internal sealed partial class ReloadedSettings(IClusterHost cluster, DatabaseHost host, SettingsStore stored, ILogger<ReloadedSettings> logger)
    : IMonitoringPart
{
    private ServerOptions? _checked;

    /// <inheritdoc/>
    public void Check(LoadedConfig config)
    {
        try
        {
            _checked = PrometheusFile.Apply(cluster.Options, config.Main);
        }
        catch (SettingException error)
        {
            throw new ConfigurationException(error.Message);
        }
    }

    /// <inheritdoc/>
    public void Apply(LoadedConfig config)
    {
        (ServerOptions before, ServerOptions after) = (cluster.Options, _checked!);
        if (before.Cluster.IsMember)
        {
            foreach ((Setting setting, string own, string effective) in SharedSettings.FindDifferences(after with { Layers = after.FileLayers }, before))
            {
                LogOverridden(logger, setting.Key, own, effective);
            }

            stored.Override(after);
            return;
        }

        cluster.Options = after = stored.Resolve(after);
        stored.TrySave();
        if (after.Storage != before.Storage)
        {
            host.Database.Storage.Stored.DefaultRetention.Apply(after.Storage.RetentionSettings);
        }

        if (!TranslationOf(after).SequenceEqual(TranslationOf(before)))
        {
            host.Database.Open.Otlp.ChangeTranslation(after.Otlp.Translation);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static IEnumerable<string> TranslationOf(ServerOptions options) =>
        options.InEffect.Where(entry => OtlpTranslationSettings.All.Contains(entry.Setting)).SelectMany(entry => entry.Values.Prepend(entry.Setting.Key));

    [LoggerMessage(1, LogLevel.Warning,
        "{Setting} is {Own} in the Prometheus configuration, but the cluster-wide value {Effective} takes precedence. Change it with tsdb cluster set")]
    private static partial void LogOverridden(ILogger logger, string setting, string own, string effective);
}
