/** Chooses the lesson with which a tour begins. */
import type { TourPlan } from '../after-tour.js';
import type { Lesson } from '../lesson.js';
import { RING_LESSON } from './ring.js';

/** Null if the tour has none. */
export async function lessonOf(plan: TourPlan): Promise<Lesson | null> {
  return plan === null ? RING_LESSON : null;
}
