using System.Collections;
using System.Reflection;

namespace Tsdb.Model.Records;

/// <summary>A property whose getter may not return its stored value after construction. Immutable.</summary>
/// <param name="property">The property.</param>
/// <param name="index">Its index for <see cref="RecordColumns"/>.</param>
/// <param name="backing">The field that has its name; null if there is none.</param>
/// <param name="setter">Its setter; null if there is none.</param>
internal sealed class RestoredProperty(RecordProperty property, int index, FieldInfo? backing, MethodInfo? setter)
{
    /// <summary>Stores the value of a row in the backing field, if the getter then returns it.</summary>
    public void SetBackingField(object record, RecordColumns columns, object?[] row)
    {
        if (backing is null || !TryRead(columns, row, out object? value))
        {
            return;
        }

        // Holds accepts null and "" for an absent tag, but only one of them suits the property's nullability.
        bool isAbsentTag = property.IsTag && value is null or "";
        if (!isAbsentTag && Holds(record, value))
        {
            return;
        }

        // The name is only a convention. With `Level => _level * 100`, the field holds another property's value, which must stay.
        object? previous = backing.GetValue(record);
        backing.SetValue(record, value);
        if (!Holds(record, value))
        {
            backing.SetValue(record, previous);
        }
    }

    /// <summary>Returns true if the row has a value that the getter does not return. Call it when all values are set.</summary>
    public bool DiffersFromStored(object record, RecordColumns columns, object?[] row) =>
        columns.HasValue(row, index) && !(TryRead(columns, row, out object? value) && Holds(record, value));

    /// <summary>Replaces what the constructor or setter has made of a stored value. Returns false if the getter still returns another.</summary>
    public bool TryRestore(object record, RecordColumns columns, object?[] row)
    {
        if (!columns.HasValue(row, index))
        {
            return true;
        }

        // The setter comes first, because it may keep other state in step with the value.
        if (setter is not null && TryRead(columns, row, out object? value))
        {
            MethodInvoker.Create(setter).Invoke(record, value);
        }

        SetBackingField(record, columns, row);
        return !DiffersFromStored(record, columns, row);
    }

    public string DescribeDifference() => $"The property {property} cannot be set to its stored value. " +
        (setter is null
            ? "Give it a setter, which may be private, a constructor parameter, or [TsdbIgnore]."
            : "Its setter changes the value: give its field the name of the property.") +
        UndeclaredMembers.Advice(property.Info.ReflectedType!);

    private bool TryRead(RecordColumns columns, object?[] row, out object? value)
    {
        try
        {
            return columns.TryRead(row, index, out value);
        }
        catch (TsdbRecordException)
        {
            value = null; // such as the mean of a computed integer
            return false;
        }
    }

    public bool Holds(object record, object? value)
    {
        try
        {
            return AreEqual(property.GetValue(record), value);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false; // the getter is the application's code, and may need state that the row does not have
        }
    }

    private bool AreEqual(object? actual, object? stored) => (actual, stored) switch
    {
        _ when Equals(actual, stored) => true,
        (null or "", null or "") when property.IsTag => true,
        (DateTime time, DateTime storedTime) when property.IsTime => time == storedTime || time.ToUniversalTime() == storedTime,
        (not null, not null) when property.Values.HasConverter => property.Values.ToTag(actual) == property.Values.ToTag(stored),
        _ => StructuralComparisons.StructuralEqualityComparer.Equals(actual, stored),
    };
}
