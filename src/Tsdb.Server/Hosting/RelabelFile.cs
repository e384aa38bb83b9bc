using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Rules;
using Tsdb.Rules.Yaml;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Hosting;

/// <summary>Reads the relabeling of pushed data. A separate class, because using it loads Tsdb.Monitoring.</summary>
internal static class RelabelFile
{
    [ThreadStatic]
    private static LabelSetBuilder? _builder; // its buffers would cost more than the steps

    /// <exception cref="SettingException">The file is unreadable or invalid.</exception>
    public static Relabeling? Read(string path, IFileSystem files, ThrottledWarning warning)
    {
        try
        {
            byte[] content = files.TryReadWhole(path) ?? throw new FileNotFoundException($"{path} does not exist");
            string text = System.Text.Encoding.UTF8.GetString(content);
            var relabeler = Relabeler.Read(YamlValue.Parse(text, path, warning => throw new ConfigurationException(warning)));
            return relabeler.IsEmpty ? null : new Relabeling(labels => Apply(relabeler, labels), new MergeDetector(warning));
        }
        catch (Exception error) when (error is ConfigurationException or IOException or UnauthorizedAccessException)
        {
            throw new SettingException($"{IngestSettings.RelabelConfig.Key}: {error.Message}");
        }
    }

    private static LabelSet? Apply(Relabeler relabeler, LabelSet labels)
    {
        Dictionary<string, string> current = LabelMaps.Of(labels);
        if (!relabeler.Apply(current))
        {
            return null;
        }

        LabelSetBuilder builder = _builder ??= new LabelSetBuilder();
        builder.Clear();
        foreach ((string name, string value) in current)
        {
            if (!name.StartsWith("__tmp", StringComparison.Ordinal))
            {
                builder.Add(name, value);
            }
        }

        return builder.Build();
    }
}
