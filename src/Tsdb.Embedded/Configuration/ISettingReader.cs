namespace Tsdb.Embedded.Configuration;

/// <summary>A source of validated settings.</summary>
internal interface ISettingReader
{
    /// <summary>Returns true if the setting is configured.</summary>
    bool IsSet(Setting setting);

    /// <summary>Returns the value of a single-valued setting.</summary>
    /// <exception cref="SettingException">The value is invalid, out of range, or given more than once.</exception>
    T Get<T>(Setting<T> setting);

    /// <summary>Returns the values of a repeatable setting; empty if it is unset and its default is null.</summary>
    /// <exception cref="SettingException">A value is invalid or out of range.</exception>
    IReadOnlyList<T> GetAll<T>(Setting<T> setting);
}
