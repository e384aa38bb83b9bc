using Tsdb.AspNetCore.Configuration;
using Tsdb.Model.Files;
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
    };

    /// <summary>Checks the file, and adds its <c>otlp</c> section as the layer of lowest precedence.</summary>
    /// <exception cref="SettingException">The file is invalid.</exception>
    public static ServerOptions Apply(ServerOptions options)
    {
        try
        {
            PrometheusConfig config = LoaderOf(options, PhysicalFileSystem.Instance).Load().Main;
            IEnumerable<(string, IReadOnlyList<string>)> values =
                config.OtlpDefaults.Select(entry => ($"otlp_{entry.Key}", (IReadOnlyList<string>)entry.Value));
            return ServerOptions.Read([SettingLayer.Of(values, $"in {options.Monitoring.ConfigPath}"), .. options.Layers]);
        }
        catch (ConfigurationException error)
        {
            throw new SettingException(error.Message);
        }
    }
}
