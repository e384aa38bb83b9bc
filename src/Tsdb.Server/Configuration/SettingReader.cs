using System.Runtime.CompilerServices;
using Tsdb.Embedded.Configuration;
using Tsdb.Monitoring.Http;

namespace Tsdb.Server.Configuration;

/// <summary>Reads settings from layers, where the last takes precedence, and rejects invalid or unknown ones. Used by one thread, at startup.</summary>
internal sealed class SettingReader : ISettingReader
{
    private readonly IReadOnlyList<SettingLayer> _layers;

    /// <summary>Creates a reader over layers ordered by increasing precedence.</summary>
    /// <exception cref="SettingException">A layer has an unknown key.</exception>
    public SettingReader(IReadOnlyList<SettingLayer> layers)
    {
        _layers = layers;
        var known = Settings.All.Select(setting => setting.Key).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (SettingLayer layer in layers)
        {
            foreach (string key in layer.Keys.Where(key => !known.Contains(key)))
            {
                throw new SettingException($"Unknown setting {key} ({layer.Origin(key)}). {SettingNames.Suggestion(key, setting => setting.Key)}");
            }
        }
    }

    /// <inheritdoc/>
    public bool IsSet(Setting setting) => Find(setting).Layer is not null;

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting)
    {
        (IReadOnlyList<string> values, SettingLayer? layer) = Find(setting);
        return values.Count switch
        {
            0 when layer is null => setting.Default,
            1 => Parse(setting, values[0], layer!),
            _ => throw new SettingException($"{setting.Key} ({setting.Option}) takes one value, but has {values.Count} ({layer!.Origin(setting.Key)})."),
        };
    }

    /// <inheritdoc/>
    public IReadOnlyList<T> GetAll<T>(Setting<T> setting)
    {
        (IReadOnlyList<string> values, SettingLayer? layer) = Find(setting);
        if (values.Count == 0 && layer is not null && setting.Default is not null)
        {
            throw new SettingException(
                $"{setting.Key} ({setting.Option}) is an empty list ({layer.Origin(setting.Key)}), but " +
                $"must be {setting.Range}. Omit it to use the default, {setting.DefaultText}.");
        }

        return [.. values.Select(text => Parse(setting, text, layer!)).DefaultIfEmpty(setting.Default).Where(value => value is not null)];
    }

    /// <summary>Returns a setting's values, or its default, as unvalidated text.</summary>
    public IReadOnlyList<string> TextsOf(Setting setting) => Find(setting).Values is { Count: > 0 } values ? values : [setting.DefaultText];

    private static T Parse<T>(Setting<T> setting, string text, SettingLayer layer)
    {
        string detail = "";
        try
        {
            if (setting.Parse(text, out T value))
            {
                return value;
            }
        }
        catch (FormatException error)
        {
            detail = $" ({error.Message})";
        }

        string shown = setting.IsSecret ? "<secret>" : WithoutCredentials(text);
        throw new SettingException($"{setting.Key} ({setting.Option}) is \"{shown}\" ({layer.Origin(setting.Key)}), but must be {setting.Range}{detail}.");
    }

    // Not inlined, because JIT-compiling it loads Tsdb.Monitoring.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string WithoutCredentials(string text) => text.Contains("://", StringComparison.Ordinal) ? UrlSecrets.HideAll(text) : text;

    private (IReadOnlyList<string> Values, SettingLayer? Layer) Find(Setting setting)
    {
        for (int i = _layers.Count - 1; i >= 0; i--)
        {
            if (_layers[i].TryGet(setting.Key, out IReadOnlyList<string> values))
            {
                return (values, _layers[i]);
            }
        }

        return ([], null);
    }
}
