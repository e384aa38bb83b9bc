using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Errors;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Writing;

/// <summary>Adds to the error that ends a write what was written before it. The error keeps its type, which decides whether callers retry.</summary>
/// <remarks>The wording avoids "partial write", on which Telegraf discards a batch instead of retrying it.</remarks>
internal static class InterruptedWrite
{
    private static readonly ConditionalWeakTable<Exception, Note> Notes = [];
    private static readonly ConditionalWeakTable<Exception, string> Losses = [];

    /// <summary>Returns an exception to throw in place of <paramref name="error"/>, or rethrows it if its type belongs to the caller or the runtime.</summary>
    /// <param name="error">The error. If it ended a part of this write, the values of that part are added.</param>
    /// <param name="written">The number of values appended.</param>
    /// <param name="batch">The batch of the write; null if only its parts have batches.</param>
    public static Exception Describe(Exception error, long written, WriteBatch? batch)
    {
        Notes.TryGetValue(error, out Note? part);

        // After a storage failure, any append may be incomplete or not durable. Routed samples may not have been sent.
        bool isExact = error is not UnavailableException && batch?.Routed is null && part is not { IsExact: false };
        var note = new Note(part?.Reason ?? error.Message, written + (part?.Values ?? 0) + (isExact ? 0 : batch?.Count ?? 0), isExact);
        string message = note.After(note.Reason);
        Exception described = error switch
        {
            UnavailableException cause =>
                new UnavailableException(message, cause.RetryAfter, cause.InnerException) { NeedsRestart = cause.NeedsRestart, IsFailover = cause.IsFailover },
            RequestTooLargeException cause => new RequestTooLargeException(message, cause.LimitBytes),
            MalformedMessageException => new MalformedMessageException(message),
            _ => error,
        };
        Notes.AddOrUpdate(described, note);
        if (described == error)
        {
            ExceptionDispatchInfo.Throw(error);
        }

        return described;
    }

    /// <summary>Notes that an error ended a write which had begun to delete the rows that it replaces.</summary>
    public static void NoteDeletion(Exception error) =>
        Losses.AddOrUpdate(error, "The deletion of the rows to replace had begun, so rows are missing until you repeat the request.");

    /// <summary>Returns a message about an error, ending with what was written and deleted before it, if anything.</summary>
    public static string Complete(string message, Exception error)
    {
        message = Notes.TryGetValue(error, out Note? note) ? note.After(message) : message;
        return Losses.TryGetValue(error, out string? loss) ? $"{message.TrimEnd('.')}. {loss}" : message;
    }

    private sealed record Note(string Reason, long Values, bool IsExact)
    {
        private string Sentence =>
            IsExact ? $"Before this error, {Values} values of the request were written." : $"Up to {Values} values of the request may have been written.";

        public string After(string message) => message.EndsWith(Sentence, StringComparison.Ordinal) ? message : $"{message.TrimEnd('.')}. {Sentence}";
    }
}
