namespace Tsdb.Embedded.Configuration;

/// <summary>Defers the errors of invalid values: an application may read such a key itself, and set the option in code. Not thread-safe.</summary>
/// <remarks>An invalid value reads as a placeholder that code is unlikely to choose. If its option still has that later, nothing has overridden it.</remarks>
internal sealed class DeferringReader(ConfigurationReader reader) : ISettingReader
{
    private const long UnlikelyNumber = int.MaxValue - 7;

    /// <summary>The messages for the invalid settings that were read.</summary>
    public Dictionary<Setting, string> Errors { get; } = [];

    /// <inheritdoc/>
    public bool IsSet(Setting setting) => reader.IsSet(setting);

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting) => Read(setting, () => reader.Get(setting), PlaceholderOf(setting));

    /// <inheritdoc/>
    public IReadOnlyList<T> GetAll<T>(Setting<T> setting) => Read(setting, () => reader.GetAll(setting), []);

    private static T PlaceholderOf<T>(Setting<T> setting)
    {
        object[] candidates = typeof(T).IsEnum
            ? [Enum.ToObject(typeof(T), UnlikelyNumber)]
            : [UnlikelyNumber, TimeSpan.FromSeconds(UnlikelyNumber)];
        return candidates.OfType<T>().FirstOrDefault(setting.Default);
    }

    private T Read<T>(Setting setting, Func<T> read, T placeholder)
    {
        try
        {
            return read();
        }
        catch (InvalidOperationException error)
        {
            Errors[setting] = error.Message;
            return placeholder;
        }
    }
}
