export { timeOfDay } from '../../base/system/date-time.js';
