using System.Collections;
using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Tsdb.Model.Records;
using Tsdb.Model.Text;

namespace Tsdb.Model.Ado;

/// <summary>Presents a result in the types of ADO.NET. The typed getters convert as records do.</summary>
/// <param name="rows">The started query, which the reader owns.</param>
/// <param name="onClosed">Called once, when the reader is closed.</param>
internal sealed class AdoReader(RowStream rows, Action<AdoReader> onClosed) : DbDataReader
{
    private const double MinWithoutFraction = 1e15;

    private bool _isClosed;

    public override int Depth => 0;

    public override int FieldCount => rows.Names.Count;

    public override bool HasRows => rows.HasRows;

    public override bool IsClosed => _isClosed;

    public override int RecordsAffected => -1;

    private RowStream OpenRows => _isClosed ? throw new InvalidOperationException("The reader is closed.") : rows;

    private object?[] Row => OpenRows.Current ?? throw new InvalidOperationException("The reader is not on a row. Call Read, and check its result.");

    public override object this[int ordinal] => GetValue(ordinal);

    public override object this[string name] => GetValue(GetOrdinal(name));

    public override bool Read()
    {
        ValueTask<bool> moving = OpenRows.MoveNextAsync(CancellationToken.None);
        return moving.IsCompletedSuccessfully ? moving.Result : moving.AsTask().GetAwaiter().GetResult();
    }

    public override Task<bool> ReadAsync(CancellationToken cancellationToken) => OpenRows.MoveNextAsync(cancellationToken).AsTask();

    // Ending a query waits for no I/O, so the inherited asynchronous forms of this and of Close suffice.
    public override bool NextResult()
    {
        OpenRows.DisposeAsync().AsTask().GetAwaiter().GetResult();
        return false;
    }

    public override void Close()
    {
        if (!_isClosed)
        {
            NextResult();
            _isClosed = true;
            onClosed(this);
        }
    }

    // Dapper maps each table of a join by the plain names. GetOrdinal also finds the unique ones, such as o.time.
    public override string GetName(int ordinal) => rows.Types[ordinal].PlainName ?? rows.Names[ordinal];

    [SuppressMessage("Usage", "CA2201", Justification = "ADO.NET specifies this exception.")]
    public override int GetOrdinal(string name)
    {
        int ordinal = OrdinalOf(name, StringComparison.Ordinal) ?? OrdinalOf(name, StringComparison.OrdinalIgnoreCase) ?? -1;
        return ordinal >= 0 ? ordinal : throw new IndexOutOfRangeException($"The result has no column \"{name}\", only {string.Join(", ", rows.Names)}.");
    }

    public override string GetDataTypeName(int ordinal) => rows.Types[ordinal].Scale is null ? rows.Types[ordinal].Name : "decimal";

    [return: DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields | DynamicallyAccessedMemberTypes.PublicProperties)]
    public override Type GetFieldType(int ordinal) => GetDataTypeName(ordinal) switch
    {
        "decimal" => typeof(decimal),
        "float" => typeof(double),
        "integer" => typeof(long),
        "unsigned" => typeof(ulong),
        "boolean" => typeof(bool),
        "string" => typeof(string),
        "timestamp" => rows.Types[ordinal].HasZone ? typeof(DateTimeOffset) : typeof(DateTime),
        "date" => typeof(DateOnly),
        "duration" => typeof(TimeSpan),
        _ => typeof(object),
    };

    // No column is a key or unique, not even the time: DataTable.Load would merge the rows that share its value.
    public override DataTable GetSchemaTable()
    {
        var schema = new DataTable("SchemaTable");
        schema.Columns.Add(SchemaTableColumn.ColumnName, typeof(string));
        schema.Columns.Add(SchemaTableColumn.ColumnOrdinal, typeof(int));
        schema.Columns.Add(SchemaTableColumn.ColumnSize, typeof(int));
        schema.Columns.Add(SchemaTableColumn.DataType, typeof(object)); // typeof(Type) causes a trim warning
        schema.Columns.Add(nameof(DbColumn.DataTypeName), typeof(string));
        schema.Columns.Add(SchemaTableColumn.AllowDBNull, typeof(bool));
        schema.Columns.Add(SchemaTableColumn.IsKey, typeof(bool));
        schema.Columns.Add(SchemaTableColumn.IsUnique, typeof(bool));
        for (int i = 0; i < FieldCount; i++)
        {
            schema.Rows.Add(GetName(i), i, -1, GetFieldType(i), GetDataTypeName(i), true, false, false);
        }

        return schema;
    }

    public override bool IsDBNull(int ordinal) => Row[ordinal] is null;

    public override object GetValue(int ordinal) => Row[ordinal] switch
    {
        TimeCell { HasZone: false, Value: DateTimeOffset time } => time.UtcDateTime,
        double number when rows.Types[ordinal].Scale is { } scale => DecimalOf(number, scale, GetName(ordinal)),
        var cell => DictionaryCells.PublicCell(cell) ?? DBNull.Value,
    };

    public override int GetValues(object[] values)
    {
        int count = Math.Min(values.Length, FieldCount);
        for (int i = 0; i < count; i++)
        {
            values[i] = GetValue(i);
        }

        return count;
    }

    public override T GetFieldValue<T>(int ordinal) => (typeof(T) == typeof(double) ? Row[ordinal] ?? DBNull.Value : GetValue(ordinal)) switch
    {
        T value => value,
        DBNull when Nullable.GetUnderlyingType(typeof(T)) is not null => default!,
        DBNull => throw new InvalidCastException($"The column \"{GetName(ordinal)}\" is null in this row. Check IsDBNull first."),
        _ => Conversion<T>.Of(Row[ordinal]!, GetName(ordinal)),
    };

    public override bool GetBoolean(int ordinal) => GetFieldValue<bool>(ordinal);

    public override byte GetByte(int ordinal) => GetFieldValue<byte>(ordinal);

    public override char GetChar(int ordinal) => GetFieldValue<char>(ordinal);

    public override DateTime GetDateTime(int ordinal) => GetFieldValue<DateTime>(ordinal);

    public override decimal GetDecimal(int ordinal) => GetFieldValue<decimal>(ordinal);

    public override double GetDouble(int ordinal) => GetFieldValue<double>(ordinal);

    public override float GetFloat(int ordinal) => GetFieldValue<float>(ordinal);

    public override Guid GetGuid(int ordinal) => GetFieldValue<Guid>(ordinal);

    public override short GetInt16(int ordinal) => GetFieldValue<short>(ordinal);

    public override int GetInt32(int ordinal) => GetFieldValue<int>(ordinal);

    public override long GetInt64(int ordinal) => GetFieldValue<long>(ordinal);

    public override string GetString(int ordinal) => GetFieldValue<string>(ordinal);

    public override long GetBytes(int ordinal, long dataOffset, byte[]? buffer, int bufferOffset, int length) =>
        Copy(GetFieldValue<byte[]>(ordinal), dataOffset, buffer, bufferOffset, length);

    public override long GetChars(int ordinal, long dataOffset, char[]? buffer, int bufferOffset, int length) =>
        Copy(GetString(ordinal).AsSpan(), dataOffset, buffer, bufferOffset, length);

    public override IEnumerator GetEnumerator() => new DbEnumerator(this);

    // A cast would keep all digits of the float: 19.989999999999998436805981328 for 19.99. Only 15 are certain, unless the query has rounded it.
    private static decimal DecimalOf(double number, int scale, string column)
    {
        if (Math.Abs(number) < MinWithoutFraction && scale == ResultColumnType.AnyScale)
        {
            return DoubleText.ToDecimal(number);
        }

        return decimal.TryParse(DoubleText.Plain(number), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal digits)
            ? Math.Round(digits, scale)
            : throw new InvalidCastException($"The column \"{column}\" has {DoubleText.Plain(number)}, which does not fit a decimal.");
    }

    // Without a buffer, the caller asks for the length.
    private static int Copy<T>(ReadOnlySpan<T> value, long dataOffset, T[]? buffer, int bufferOffset, int length)
    {
        if (buffer is null)
        {
            return value.Length;
        }

        ReadOnlySpan<T> rest = value[(int)Math.Min(dataOffset, value.Length)..];
        int count = Math.Min(rest.Length, length);
        rest[..count].CopyTo(buffer.AsSpan(bufferOffset));
        return count;
    }

    private int? OrdinalOf(string name, StringComparison comparison)
    {
        for (int i = 0; i < FieldCount; i++)
        {
            if (rows.Names[i].Equals(name, comparison) || GetName(i).Equals(name, comparison))
            {
                return i;
            }
        }

        return null;
    }

    private static class Conversion<T>
    {
        private static ValueMapping? _mapping;

        public static T Of(object cell, string column)
        {
            _mapping ??= ValueMapping.Of(typeof(T), "result")
                ?? throw new InvalidCastException($"The column \"{column}\" cannot be read as {typeof(T).Name}, which has no [TsdbConverter].");
            try
            {
                return (T)_mapping.FromCell(cell, column);
            }
            catch (TsdbRecordException error)
            {
                throw new InvalidCastException(error.Message, error);
            }
        }
    }
}
