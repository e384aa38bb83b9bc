using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;

namespace Tsdb.Embedded.Configuration;

/// <summary>Reads settings from the section <c>Tsdb</c> of an application's configuration, and finds the keys that nothing has read. Thread-safe.</summary>
/// <remarks>An invalid value throws <see cref="InvalidOperationException"/>, as the configuration binder does.</remarks>
/// <param name="configuration">The application's configuration; null if it has none.</param>
internal sealed class ConfigurationReader(IConfiguration? configuration = null) : ISettingReader
{
    private readonly ConcurrentDictionary<string, bool> _read = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentDictionary<Setting, bool> _ignored = new();

    /// <summary>The full keys that have a value, but belong to no setting that was read.</summary>
    public IEnumerable<string> UnreadKeys =>
        from item in configuration?.GetSection(Setting.Section).AsEnumerable() ?? []
        where item.Value is { Length: > 0 } && !_read.ContainsKey(item.Key) && !_read.ContainsKey(ConfigurationPath.GetParentPath(item.Key) ?? "")
        orderby item.Key
        select item.Key;

    /// <summary>Returns the full key of a setting.</summary>
    public static string KeyOf(Setting setting) => $"{Setting.Section}:{setting.Key}";

    /// <summary>Treats a setting as unset from now on.</summary>
    public void Ignore(Setting setting) => _ignored[setting] = true;

    /// <inheritdoc/>
    public bool IsSet(Setting setting) => ItemsOf(setting).Any();

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting) => GetAll(setting) switch
    {
        [] => setting.Default,
        [var value] => value,
        var values => throw new InvalidOperationException($"{KeyOf(setting)} takes one value, but has {values.Count}."),
    };

    /// <inheritdoc/>
    public IReadOnlyList<T> GetAll<T>(Setting<T> setting)
    {
        _read[KeyOf(setting)] = true;
        return [.. ItemsOf(setting).Select(Parse).Where(value => value is not null)];

        T Parse(IConfigurationSection item)
        {
            string detail = "";
            try
            {
                if (setting.Parse(item.Value!, out T value))
                {
                    return value;
                }
            }
            catch (FormatException error)
            {
                detail = $" ({error.Message})";
            }

            throw new InvalidOperationException($"{item.Path} is \"{item.Value}\", but must be {setting.Range}{detail}.");
        }
    }

    private IEnumerable<IConfigurationSection> ItemsOf(Setting setting) =>
        !_ignored.ContainsKey(setting) && configuration?.GetSection(KeyOf(setting)) is { } section
            ? section.GetChildren().Prepend(section).Where(item => item.Value is { Length: > 0 })
            : [];
}
