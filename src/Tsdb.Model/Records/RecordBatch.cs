using System.Buffers;
using Tsdb.Model.Errors;

namespace Tsdb.Model.Records;

/// <summary>The encoded records of one request. Reused; not thread-safe.</summary>
internal sealed class RecordBatch
{
    private readonly ArrayBufferWriter<byte> _body = new();
    private readonly List<int> _lastLines = []; // of each record, since a string may have line breaks

    public ReadOnlyMemory<byte> Body => _body.WrittenMemory;

    public int Count => _lastLines.Count;

    /// <summary>The index of its first record in the sequence of a call.</summary>
    public long FirstIndex { get; set; }

    /// <summary>Adds a record's row or text, which has so many lines as text.</summary>
    public void Add(ReadOnlySpan<byte> bytes, int lineCount)
    {
        _body.Write(bytes);
        _lastLines.Add(LinesBefore(Count) + lineCount);
    }

    /// <summary>Moves the only record to another batch.</summary>
    public void MoveTo(RecordBatch other)
    {
        other.Add(_body.WrittenSpan, _lastLines.Single());
        Clear();
    }

    /// <summary>Returns the earlier and the later half of its records, which must be text.</summary>
    public RecordBatch[] Halves()
    {
        RecordBatch[] halves = [new() { FirstIndex = FirstIndex }, new() { FirstIndex = FirstIndex + (Count / 2) }];
        ReadOnlySpan<byte> rest = _body.WrittenSpan;
        for (int i = 0; i < Count; i++)
        {
            (int lines, int length) = (_lastLines[i] - LinesBefore(i), 0);
            for (int line = 0; line < lines; line++)
            {
                length += rest[length..].IndexOf((byte)'\n') + 1;
            }

            halves[i < Count / 2 ? 0 : 1].Add(rest[..length], lines);
            rest = rest[length..];
        }

        return halves;
    }

    public void Clear()
    {
        _body.ResetWrittenCount();
        _lastLines.Clear();
    }

    /// <summary>Returns the error of a call whose batch has records that would have changed other rows.</summary>
    /// <param name="count">Their number.</param>
    /// <param name="line">The line of the first rejected record, from 1.</param>
    /// <param name="cause">Its key and the reason.</param>
    public TsdbRecordException DuplicatesRejected(long count, long line, string cause)
    {
        int index = _lastLines.BinarySearch((int)line);
        string others = count > 1 ? $" and {count - 1} more were" : " was";
        return DuplicateRejected(
            $"The record at index {FirstIndex + (index < 0 ? ~index : index)}{others} rejected, "
            + $"and the others up to index {FirstIndex + Count - 1} were written",
            cause);
    }

    public static TsdbRecordException DuplicateRejected(string outcome, string cause) =>
        new($"{outcome}. {cause}.") { ErrorCode = TsdbErrorCode.DuplicateRecord };

    private int LinesBefore(int record) => record == 0 ? 0 : _lastLines[record - 1];
}
